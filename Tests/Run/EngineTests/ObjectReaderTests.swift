// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
import Manifests
import PKI
import Planner
import Resources
import Spec
import Testing
import Values

@testable import Engine
@testable import Objects

@Suite struct ObjectReaderTests {
  @Test(
    "kubeadm's kube-proxy is replaced, but not the one of EKS",
    arguments: [false, true],
    [Probe.kubeadmSettings[0], "/var/lib/kubelet/kubeadm-flags.env"]
  )
  func proxies(isEKS: Bool, sign: String) {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(
        endpoint: Endpoint(host: "127.0.0.1"),
        eks: isEKS ? EKSSpec() : nil
      ),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])]
    )
    var facts = HostFacts(hostname: "a")
    facts.paths = [sign]
    let reader = ObjectReader(
      cluster: cluster,
      podSubnets: [:],
      clients: ClusterClients(
        cluster: cluster,
        pki: PKIBundle(),
        forwards: PortForwards(fleet: Fleet(members: []))
      ),
      facts: ["a": facts]
    )
    #expect(reader.spec.hasOwnProxies == !isEKS)
  }

  /// Returns the add-ons of two workers that load these images; one without a list is skipped.
  private func addons(images: [[String]], absent: Set<String> = []) throws -> [APIObject] {
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
      hosts: ["a", "b"].map {
        HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
      }
    )
    cluster.addons.storage = .localPath
    let hosts = zip(cluster.hosts, images).map { host, names in
      let desired = names.map { ContainerImage(reference: $0, archive: "", engine: "", reason: "") }
        .map { StagedResource(.workers, .image($0)) }
      return HostState(host: host.name, desired: desired, observed: [:], changes: [])
    }
    let forwards = PortForwards(fleet: Fleet(members: []))
    return try ObjectReader(
      cluster: cluster,
      podSubnets: [:],
      clients: ClusterClients(cluster: cluster, pki: PKIBundle(), forwards: forwards),
      hosts: hosts,
      skipped: images.count == 2 ? [] : ["b"],
      absent: absent
    ).wanted(hasForeignDNS: false)[.addons] ?? []
  }

  @Test("a skipped worker counts for CoreDNS only if it is a node", arguments: [false, true])
  func replicas(isAbsent: Bool) throws {
    let deployment = try addons(images: [[]], absent: isAbsent ? ["b"] : [])
      .first { $0.kind == "Deployment" && $0.title.contains("coredns") }
    #expect(deployment?.content["spec"]?["replicas"]?.integer == (isAbsent ? 1 : 2))
  }

  private static let previous = "registry.k8s.io/e2e-test-images/busybox:1.29-4"

  @Test(
    "volumes are made with an image that all nodes have, or else with the public one",
    arguments: [
      ([[ShellImage.delivered], [ShellImage.delivered]], ShellImage.delivered),
      ([[ShellImage.delivered], []], ShellImage.published), ([[previous], [previous]], previous),
    ]
  )
  func shellImage(_ images: [[String]], _ chosen: String) throws {
    let pods = try addons(images: images).compactMap {
      $0.content["data"]?["helperPod.yaml"]?.string
    }
    #expect(pods.count == 1 && pods.allSatisfy { $0.contains(chosen) })
  }

  /// The API of 1.21 has neither the kind of `new` nor server-side apply that works.
  @Test("before an upgrade, the plan shows what somebody has changed with kubectl")
  func laterChanges() async throws {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 36, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))]
    )
    func object(_ name: String, _ kind: String, _ value: String) -> JSONValue {
      [
        "apiVersion": kind == "ConfigMap" ? "v1" : "example.org/v1", "kind": .string(kind),
        "metadata": ["name": .string(name), "namespace": "x"], "data": ["key": .string(value)],
      ]
    }
    let present = APIObject(object("settings", "ConfigMap", "by kubectl"), reason: "")
      .labelled(ApplySet.memberLabel, ApplySet.id).content
    let admin = Credential(certificate: "", key: Sensitive(""))
    let answers: [String: JSONValue] = [
      "/readyz": "ok", "/version": ["gitVersion": "v1.21.14"],
      "/api/v1": ["resources": [["kind": "ConfigMap", "name": "configmaps", "namespaced": true]]],
      "/api/v1/namespaces/x/configmaps/settings": present,
    ]
    let reader = ObjectReader(
      cluster: cluster,
      manifests: [("settings", "ConfigMap"), ("new", "Later")].map {
        APIObject(object($0.0, $0.1, "by the spec"), reason: "")
      } + [APIObject(["apiVersion": "apps/v1beta2", "kind": "Deployment"], reason: "")],
      podSubnets: [:],
      clients: ClusterClients(
        cluster: cluster,
        pki: PKIBundle(authorities: [.cluster: admin], leaves: [.admin: admin]),
        forwards: PortForwards(
          fleet: Fleet(members: [
            Fleet.Member(spec: cluster.hosts[0], transport: ScriptedTransport(host: "a"))
          ])
        ),
        simulated: { _, _, _ in
          { method, path, body in
            let found = answers[String(path.prefix { $0 != "?" })]
            let sent = body.flatMap(JSONValue.parse)
            guard method == "GET" else {
              #expect(path.contains("dryRun=All"))
              return SecureClient.Reply(
                status: 200,
                body: (found ?? [:]).merging(sent ?? [:]).encoded
              )
            }
            return SecureClient.Reply(
              status: found == nil ? 404 : 200,
              body: (found ?? [:]).encoded
            )
          }
        }
      )
    )
    let (changes, warnings) = try await reader.laterChanges(from: KubernetesVersion(1, 21, 14))
    #expect(warnings.map { $0.hasSuffix("convert it to apps/v1") } == [true])
    let replaced = changes.filter { $0.action == .update }
    #expect(replaced.count == 1 && replaced.first?.name.contains("settings") == true)
    #expect(replaced.first?.diff?.contains("by kubectl") == true)
  }
}
