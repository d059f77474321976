// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects
@testable import Planner
@testable import Spec

@Suite("Changes that would make a running worker of EKS another node") struct JoinedNodeTests {
  private static let kubeconfig = "/etc/kubernetes/kubelet.conf"

  private static func certificate(_ text: String) -> String {
    "-----BEGIN CERTIFICATE-----\n\(text)\n-----END CERTIFICATE-----\n"
  }

  /// Returns a host whose files change from the first text to the second.
  private static func host(_ files: [String: (old: String, new: String)]) -> HostState {
    var host = HostState(host: "w", desired: [], observed: [:], changes: [])
    for (path, text) in files {
      let file = File(path: path, text: text.new, reason: "a test needs it")
      host.desired.append(StagedResource(.workers, .file(file)))
      // Contents are read only if they differ.
      let content = text.old == text.new ? nil : Array(text.old.utf8)
      host.observed[file.id] = Observation(exists: true, content: content)
    }
    return host
  }

  private static func faults(
    _ files: [String: (old: String, new: String)],
    _ membership: EKSMembership = EKSWorkers().membership
  ) -> [Failure] {
    JoinedNodeChecks(host: host(files), membership: membership).faults
  }

  @Test(
    "another cluster has another endpoint and another certificate authority",
    arguments: [
      ("a", "a", false), ("a", "b", true), ("a", "ab", false), ("ab", "b", false),
      ("ab", "c", true),
    ]
  )
  func clusters(_ old: String, _ new: String, _ isOther: Bool) {
    func text(_ names: String) -> String { names.map { Self.certificate("\($0)") }.joined() }
    for server in ["a", "b"] {
      let found = Self.faults([
        "/etc/kubernetes/pki/ca.crt": (text(old), text(new)),
        Self.kubeconfig: ("    server: \"https://a\"\n", "    server: \"https://\(server)\"\n"),
      ])
      #expect(found.count == (isOther && server == "b" ? 1 : 0))
      for fault in found {
        #expect(fault.why == "its API server is https://a, and that of prod is https://b")
      }
    }
  }

  @Test(
    "a node keeps its name",
    arguments: [
      ("rack-1", "rack-2", "--host rack-1"), ("rack-1", "mi-1", "--host rack-1"),
      ("mi-1", "rack-1", "--host w`"), ("mi-1", "mi-2", nil), ("rack-1", "rack-1", nil),
    ] as [(String, String, String?)]
  )
  func hybridNames(_ old: String, _ new: String, _ remedy: String?) {
    var membership = EKSWorkers().membership
    membership.hybrid = HybridSpec()
    let found = Self.faults(Self.unit(old, new), membership)
    #expect(found.count == (remedy == nil ? 0 : 1))
    if let remedy { #expect(found.first?.remedy?.contains(remedy) == true) }
  }

  @Test(
    "an instance keeps EC2's name",
    arguments: [
      ("ip-10-0-0-1.eu-west-1.compute.internal", "ip-10-0-0-1.corp.example", 1),
      ("ip-10-0-0-1.corp.example", "ip-10-0-0-1.ec2.internal", 0),
      ("ip-10-0-0-1.ec2.internal", "i-1.ec2.internal", 0),
    ]
  )
  func instanceNames(_ old: String, _ new: String, _ count: Int) {
    #expect(Self.faults(Self.unit(old, new)).count == count)
  }

  private static func unit(_ old: String, _ new: String) -> [String: (old: String, new: String)] {
    func text(_ name: String) -> String {
      "  --hostname-override=\(name) \\\n  --node-ip=1 \(new)\n"
    }
    return ["/etc/systemd/system/kubelet.service": (text(old), text(new))]
  }

  @Test(
    "pods keep their DNS server unless the service network is known",
    arguments: [nil, "10.9.0.0/16"]
  )
  func servers(network: String?) {
    var membership = EKSWorkers().membership
    membership.serviceNetwork = network.flatMap { CIDR($0) }
    func text(_ address: String) -> String { "clusterDNS:\n  - \"\(address)\"\nmaxPods: 9\n" }
    let path = "/var/lib/kubelet/config.yaml"
    let found = Self.faults([path: (text("10.9.0.10"), text("172.20.0.10"))], membership)
    #expect(
      found.map(\.why)
        == (network == nil
          ? ["pods on this host use the DNS server 10.9.0.10, not 172.20.0.10"] : [])
    )
  }

  @Test("only a new kubelet must not be newer than the cluster", arguments: ["kubelet", "runc"])
  func releases(binary: String) {
    var workers = EKSWorkers()
    workers.membership.version = KubernetesVersion(1, 33, 1)
    let id = ResourceID(kind: "binary", name: "/usr/local/bin/\(binary)")
    let change = Change(id: id, action: .create, summary: "", reason: "")
    let host = HostState(host: "w", desired: [], observed: [:], changes: [change])
    for (minor, count) in [(32, 1), (33, 0), (34, 0)] {
      workers.membership.clusterMinor = Minor(1, minor)
      let faults = EKSChecks.faults(of: host, in: workers.membership, isNode: false)
      #expect(faults.count == (binary == "kubelet" ? count : 0))
    }
  }

  @Test("observation checks hosts whose kubelet has run", arguments: [true, false])
  func observedState(hasRun: Bool) {
    let workers = EKSWorkers()
    var observedState = ObservedState(workers.cluster)
    var host = Self.host([
      "/etc/kubernetes/pki/ca.crt": (Self.certificate("a"), Self.certificate("b")),
      Self.kubeconfig: ("server: \"https://a\"\n", "server: \"https://b\"\n"),
    ])
    let units = ["containerd.service", "kubelet.service"].map {
      ResourceID(kind: "unit", name: $0)
    }
    host.observed[units[1]] = Observation(exists: true, attributes: hasRun ? ["stamp": "1"] : [:])
    observedState.manifests = ["w": units.map { ManifestEntry(id: $0) }]
    observedState = observedState.with(hosts: [host]).with(
      ObservedState.EKSCluster(membership: workers.membership)
    )
    let faults = ImmutableSettingChecks.hostFaults(observedState)
    #expect(faults.count == (hasRun ? 1 : 0))
  }
}
