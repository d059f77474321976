// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
import Testing
import Values

@testable import Addons
@testable import Spec

@Suite struct CoreDNSTests {
  private func cluster(
    workers: Int = 3,
    minor: Int = 20,
    dns: DNSSpec = DNSSpec(),
    taints: [Taint] = []
  ) -> ClusterSpec {
    ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "192.0.2.1")),
      addons: AddonsSpec(dns: dns),
      hosts: (0..<workers).map { index in
        HostSpec(
          name: "w\(index)",
          ssh: nil,
          nodeIP: IPAddress(raw: 0xC000_0201 + UInt32(index)),
          roles: [.worker],
          taints: index == 0 ? taints : []
        )
      }
    )
  }

  private func object(_ kind: String, in cluster: ClusterSpec) throws -> JSONValue {
    let objects = try Addons.objects(.sample(cluster))
    return try #require(objects.first { $0.kind == kind }).content
  }

  @Test func theCorefileHasTheSpecsOptions() {
    let dns = DNSSpec(
      upstreams: [DNSServer(address: IPAddress(raw: 0x0A00_0001))],
      stubDomains: [
        StubDomain(
          domain: "corp.example",
          servers: [DNSServer(address: IPAddress(raw: 0x0A00_0002), port: 5353)]
        )
      ],
      plugins: "hosts {\n  10.1.1.1 a.example\n  fallthrough\n}\n",
      serverBlocks: "example.org {\n    whoami\n}\n"
    )
    #expect(
      Corefile.text(cluster(dns: dns), hasNameServers: false) == """
        .:53 {
            errors
            health {
                lameduck 5s
            }
            ready
            kubernetes cluster.local in-addr.arpa ip6.arpa {
                pods insecure
                fallthrough in-addr.arpa ip6.arpa
                ttl 30
            }
            hosts {
              10.1.1.1 a.example
              fallthrough
            }
            prometheus :9153
            forward . 10.0.0.1
            loop
            cache 30
            reload
            loadbalance
        }
        corp.example:53 {
            errors
            cache 30
            forward . 10.0.0.2:5353
        }
        example.org {
            whoami
        }

        """
    )
  }

  /// CoreDNS does not start if it has no server for `forward`.
  @Test func withoutNameServersItForwardsNothing() {
    let cluster = cluster()
    #expect(Corefile.text(cluster, hasNameServers: true).contains("forward . /etc/resolv.conf"))
    #expect(!Corefile.text(cluster, hasNameServers: false).contains("forward"))
  }

  @Test(
    arguments: [
      ([:], true, []), (["w0": true, "w1": true, "w2": false], true, ["w2"]),
      (["w0": true, "w1": false], true, ["w1"]),
      (["w0": true, "w1": false, "w2": false], false, []), (["w0": false], false, []),
    ] as [([String: Bool], Bool, [String])]
  )
  func oneBrokenResolverEndsNoForwarding(known: [String: Bool], forwards: Bool, avoided: [String])
    throws
  {
    var context = AddonContext.sample(AddonsSpec())
    context.hasNameServer = known
    let objects = try Addons.objects(context)
    let corefile = objects.first { $0.kind == "ConfigMap" }?.content["data"]?["Corefile"]?.string
    #expect(corefile?.contains("forward") == forwards)
    let pod = objects.first { $0.kind == "Deployment" }?.content["spec"]?["template"]?["spec"]
    let rule = pod?["affinity"]?["nodeAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"]
    let values = rule?["nodeSelectorTerms"]?[0]?["matchExpressions"]?[0]?["values"]
    #expect((values?.array ?? []).compactMap(\.string) == avoided)
  }

  @Test(arguments: [(1, 1), (2, 2), (3, 2), (32, 2), (33, 3), (1000, 63)])
  func replicasDependOnTheNumberOfNodes(workers: Int, replicas: Int) throws {
    let deployment = try object("Deployment", in: cluster(workers: workers))
    #expect(deployment["spec"]?["replicas"]?.integer == replicas)
  }

  /// A restart keeps the revision, so its first new pod needs a node without an old one, or may
  /// share it.
  @Test(arguments: [(1, 0, false), (2, 1, true), (3, 1, true), (33, 1, true)])
  func aRestartFindsRoom(workers: Int, unavailable: Int, staysApart: Bool) throws {
    let spec = try object("Deployment", in: cluster(workers: workers))["spec"]
    #expect(spec?["strategy"]?["rollingUpdate"]?["maxUnavailable"]?.integer == unavailable)
    #expect((spec?["template"]?["spec"]?["affinity"] != nil) == staysApart)
  }

  @Test func ignoresNodesThatAcceptNoPods() throws {
    let storage = Taint(key: "dedicated", value: "storage", effect: .noSchedule)
    let deployment = try object("Deployment", in: cluster(workers: 2, taints: [storage]))
    #expect(deployment["spec"]?["replicas"] == 1)
    let control = Taint(
      key: "node-role.kubernetes.io/control-plane",
      value: "",
      effect: .noSchedule
    )
    let tolerating = try object("Deployment", in: cluster(workers: 2, taints: [control]))
    #expect(tolerating["spec"]?["replicas"] == 2)
  }

  /// Only pods of one revision avoid each other, so a changed Corefile needs another revision.
  @Test func aChangedCorefileChangesTheRevision() throws {
    let labels = try [DNSSpec(), DNSSpec(plugins: "log")].map { dns in
      try object("Deployment", in: cluster(dns: dns))["spec"]?["template"]?["metadata"]?["labels"]
    }
    #expect(labels[0] != nil && labels[0] != labels[1])
  }

  @Test func everyMinorHasTheRightObjects() throws {
    for minor in Catalog.standard.minors {
      let cluster = cluster(minor: minor.minor)
      let budget = try object("PodDisruptionBudget", in: cluster)
      #expect(budget["apiVersion"] == (minor.minor < 21 ? "policy/v1beta1" : "policy/v1"))
      let service = try object("Service", in: cluster)
      #expect(service["spec"]?["clusterIP"] == "10.96.0.10")
    }
    let without = cluster(dns: DNSSpec(type: DNSType.none))
    #expect(try Addons.objects(.sample(without)).isEmpty)
    // Without workers, there is no node for its pods.
    #expect(try Addons.objects(.sample(cluster(workers: 0))).isEmpty)
  }
}
