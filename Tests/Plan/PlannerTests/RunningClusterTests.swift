// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Testing
import Values

@Suite("Changes rejected on a running cluster") struct RunningClusterTests {
  private static func address(_ last: UInt32) -> IPAddress {
    IPAddress(raw: 0x0A00_0000 + last)
  }

  /// Three hosts, of which the first is etcd and control plane.
  private static func cluster(_ change: (inout ClusterSpec) -> Void = { _ in }) -> ClusterSpec {
    var spec = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: ["a", "b", "c"].enumerated().map { index, name in
        HostSpec(
          name: name,
          ssh: nil,
          nodeIP: address(UInt32(index) + 1),
          roles: index == 0 ? Set(Role.allCases) : [.worker]
        )
      }
    )
    change(&spec)
    return spec
  }

  private static let running = RunningCluster(
    releases: ["a": KubernetesVersion(1, 20, 2)],
    apiService: IPAddress("10.96.0.1"),
    nodes: ["a", "b", "c"].enumerated().map { index, name in
      RunningCluster.Node(
        name: name,
        address: PerFamily(address(UInt32(index) + 1)),
        podSubnet: PerFamily(text: "10.244.\(index).0/24")
      )
    }
  )

  private static func faults(_ change: (inout ClusterSpec) -> Void) -> [String] {
    running.faults(of: cluster(change), holders: ["a", "b", "c", "z"]).map(\.description)
  }

  @Test(
    "a new machine gets the name of a node only if no other one runs it",
    arguments: [(9, true, true), (9, false, false), (2, true, false)] as [(UInt32, Bool, Bool)]
  )
  func twin(number: UInt32, isReady: Bool, isRefused: Bool) {
    var running = Self.running
    running.nodes?[1].isReady = isReady
    let cluster = Self.cluster { $0.hosts[1].nodeIP = Self.address(number) }
    let faults = running.faults(of: cluster, holders: ["a", "c"], new: ["b"])
    #expect(faults.map(\.host) == (isRefused ? ["b"] : []))
    #expect(running.faults(of: cluster, holders: ["a", "b", "c"]).isEmpty, "it has moved")
  }

  @Test func aStateDirectoryWithAnotherCAIsRefused() {
    func fault(_ hosts: [String: String], of name: String = "test") -> String? {
      let facts = hosts.mapValues { ca in
        var facts = HostFacts(hostname: "x", manifestCluster: name)
        facts.clusterCA = Digest(of: ca)
        return facts
      }
      return KeyChecks.foreignCA(Self.cluster(), facts: facts, ca: Digest(of: "ours"))?.host
    }
    #expect(fault([:]) == nil)
    #expect(fault(["a": "ours", "b": "ours"]) == nil)
    #expect(fault(["a": "edited", "b": "ours"]) == nil, "up repairs a changed file")
    #expect(fault(["b": "theirs", "c": "theirs"]) == "b")
    #expect(fault(["b": "theirs"], of: "other") == nil, "another check reports it")
  }

  @Test(
    "a state directory without the key of secrets or tokens is refused",
    arguments: [true, false]
  )
  func lostKey(_ signsTokens: Bool) {
    func fault(_ hosts: [String: String]) -> String? {
      let facts = hosts.mapValues { key in
        var facts = HostFacts(hostname: "x", manifestCluster: "test")
        facts.tokenKey = signsTokens ? Digest(of: key) : nil
        facts.secretsKey = signsTokens ? nil : Digest(of: key)
        return facts
      }
      let cluster = Self.cluster { $0.hosts[1].roles = [.controlPlane] }
      let keys = [Digest(of: "new"), Digest(of: "old")]
      return signsTokens
        ? KeyChecks.lostTokenKey(cluster, facts: facts, keys: keys)?.host
        : KeyChecks.lostSecretsKey(cluster, facts: facts, keys: keys)?.host
    }
    #expect(fault([:]) == nil)
    #expect(fault(["a": "old", "b": "new"]) == nil)
    #expect(fault(["a": "other", "b": "new"]) == nil, "up repairs a host from the past")
    #expect(fault(["a": "other"]) == "a")
  }

  @Test(
    "encryption begins only when all API servers have the key",
    arguments: [
      (["a": true, "b": true], false, nil), (["a": true, "b": false], false, "b"),
      (["a": false], false, "a"), (["a": true, "b": true], true, "a"), ([:], true, nil),
    ] as [([String: Bool], Bool, String?)]
  )
  func missingKey(_ haveKey: [String: Bool], _ isNew: Bool, _ refused: String?) {
    let server = ListeningPort(port: 6443, binary: "kube-apiserver")
    let facts = haveKey.mapValues { hasKey in
      var facts = HostFacts(hostname: "x", listening: [server], manifestCluster: "test")
      facts.lacksSecretsKey = hasKey ? nil : true
      return facts
    }
    var cluster = Self.cluster { $0.hosts[1].roles = [.controlPlane] }
    #expect(KeyChecks.missingSecretsKey(cluster, facts: facts, isKeyNew: isNew)?.host == refused)
    let alone = facts.filter { $0.key == "a" }
    #expect(KeyChecks.missingSecretsKey(Self.cluster(), facts: alone, isKeyNew: isNew) == nil)
    cluster.secretsEncryption.provider = .identity
    #expect(KeyChecks.missingSecretsKey(cluster, facts: facts, isKeyNew: isNew) == nil)
  }

  @Test func anUnchangedSpecIsAccepted() {
    #expect(Self.faults { _ in }.isEmpty)
    #expect(Self.running.warnings(of: Self.cluster()).isEmpty)
    #expect(Self.running.podSubnets["b"] == PerFamily(text: "10.244.1.0/24"))
    #expect(RunningCluster().faults(of: Self.cluster(), holders: ["a"]).isEmpty)
  }

  @Test(arguments: [(20, 9), (20, 0), (21, 0), (24, 1)])
  func patchesAndLaterMinorsAreAccepted(minor: Int, patch: Int) {
    #expect(
      Self.faults { $0.kubernetes.version = KubernetesVersion(1, minor, patch) }.isEmpty
    )
  }

  @Test func downgradesAreRejected() {
    let faults = Self.faults { $0.kubernetes.version = KubernetesVersion(1, 19, 1) }
    #expect(faults.count == 1)
    #expect(faults.first?.contains("v1.20.2, which cannot go back to v1.19.1") == true)
    #expect(faults.first?.contains("a release of 1.20 or later") == true)
  }

  @Test(
    arguments: [
      (["3.5.26", "3.5.30"], nil, nil), (["3.6.5", "3.5.26"], nil, nil), ([], nil, nil),
      (["3.5.24"], "3.6.8", nil), (["3.6.5"], nil, nil),
      (["3.6.8", "3.5.26"], "3.5.26", "set etcd.version to v3.6.8 or a later release of 3.6"),
    ] as [([String], String?, String?)]
  )
  func noMinorOfEtcdGoesBack(running: [String], wanted: String?, remedy: String?) {
    let cluster = RunningCluster(
      etcd: Dictionary(
        uniqueKeysWithValues: running.enumerated().compactMap { index, release in
          KubernetesVersion(release).map { ("host-\(index)", $0) }
        }
      )
    )
    let spec = Self.cluster {
      $0.kubernetes.version = KubernetesVersion(1, 34, 1)
      $0.etcd.version = wanted.flatMap(KubernetesVersion.init)
    }
    let faults = cluster.faults(of: spec, holders: [])
    #expect(faults.count == (remedy == nil ? 0 : 1))
    #expect(faults.allSatisfy { $0.remedy?.contains(remedy ?? "") == true })
  }

  /// A larger network with another first address would give the API and the DNS new addresses.
  @Test(arguments: ["10.97.0.0/16", "10.64.0.0/10", "10.0.0.0/8"])
  func anotherServiceNetworkIsRejected(_ text: String) throws {
    let network = try #require(CIDR(text))
    let faults = Self.faults { $0.network.serviceCIDR = network }
    #expect(faults.count == 1 && faults[0].contains("has the address 10.96.0.1, not 10."))
  }

  @Test func aServiceNetworkMayGrowBehindItsFirstAddress() throws {
    let network = try #require(CIDR("10.96.0.0/12"))
    #expect(Self.faults { $0.network.serviceCIDR = network }.isEmpty)
  }

  @Test func anotherNodeNameIsRejected() {
    let faults = Self.faults { $0.hosts[2].name = "z" }
    #expect(faults.count == 1)
    #expect(faults.first?.hasPrefix("z: is the node c of this cluster") == true)
    // A host that was reset may have any name.
    let free = Self.running.faults(of: Self.cluster { $0.hosts[2].name = "z" }, holders: ["a"])
    #expect(free.isEmpty)
  }

  @Test func anAPIServerOutsideTheSpecCausesAWarning() {
    var running = Self.running
    running.apiServers = [1, 2, 9].map(Self.address)
    let warnings = running.warnings(of: Self.cluster())
    #expect(warnings.count == 1)
    #expect(warnings.first?.hasPrefix("an API server of the cluster runs on 10.0.0.9") == true)
    // Its host gets another address in this run.
    running.nodes?[0].address = PerFamily(Self.address(9))
    #expect(running.warnings(of: Self.cluster()).isEmpty)
  }

  @Test func anUnknownNodeCausesAWarning() {
    let warnings = Self.running.warnings(of: Self.cluster { $0.hosts.removeLast() })
    #expect(warnings.count == 1 && warnings[0].hasPrefix("the node c is not a host of the spec"))
  }
}
