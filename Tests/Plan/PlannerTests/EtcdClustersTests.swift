// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import Testing
import Values

@testable import Planner

/// Which of several etcd clusters is the current one, whatever the operator's record says.
@Suite struct EtcdClustersTests {
  private static let hosts = ["a", "b", "c"].enumerated().map {
    HostSpec(name: $1, ssh: nil, nodeIP: IPAddress(raw: UInt32($0 + 1)), roles: [.etcd])
  }
  private static let cluster = ClusterSpec(
    name: "test",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
    controlPlane: ControlPlaneSpec(),
    hosts: hosts
  )

  /// `2-1` is cluster 2, which has replaced 1; `?` is not known.
  private static func identity(_ text: Substring) -> EtcdIdentity {
    let ids = text.split(separator: "-").map(String.init)
    return EtcdIdentity(id: ids[0] == "?" ? nil : ids[0], replaced: ids.dropFirst())
  }

  /// Each word of `disks` is a host: `DATA/EXPECTED`.
  private static func observation(_ disks: String, record: String) -> EtcdObservation {
    var found = EtcdObservation()
    found.record = EtcdRecord(.running).after(.identify(identity(record[...])))
    for (host, word) in zip(hosts, disks.split(separator: " ")) {
      let parts = word.split(separator: "/").map(identity)
      found.disks[host.name] = EtcdDisk(cluster: parts[0].id, expected: parts[1])
      found.hasData[host.name] = parts[0].id != nil
    }
    return found
  }

  @Test(
    "one cluster goes on, and gets on record",
    arguments: [
      ("1/? 1/? 1/?", "?", "1"), ("1/1 1/1 1/1", "1", "1"), ("2/2-1 2/2-1 2/2-1", "1", "2-1"),
      // An earlier version of Kubewright has restored it.
      ("2/? 2/? 2/?", "1", "2"),
      // A host has missed an interrupted first run.
      ("2/2 2/2 ?/1", "2", "2"),
    ]
  )
  func one(disks: String, record: String, current: String) throws {
    let plan = try EtcdPlan(Self.cluster, Self.observation(disks, record: record))
    #expect(plan.record.identity == Self.identity(current[...]))
  }

  @Test(
    "previous data is refused with any record, even if it has more members",
    arguments: [
      ("2/2-1 2/2-1 1/2-1", Remedy.Action.resetHost("c")),
      ("2/2-1 1/2-1 1/2-1", .restoreFrom("a")), ("1/1 2/2-1 1/1", .restoreFrom("b")),
      ("1/? 1/? 2/2-1", .restoreFrom("c")), ("?/2-1 1/1 1/1", .restoreBackup),
    ],
    ["?", "1", "2-1"]
  )
  func previous(_ example: (disks: String, way: Remedy.Action), record: String) {
    let failure = #expect(throws: Failure.self) {
      try EtcdPlan(Self.cluster, Self.observation(example.disks, record: record))
    }
    #expect(failure?.actions.first == example.way)
    #expect(failure?.why?.contains("the ID 1, not 2, and has been replaced") == true)
  }

  @Test func twoClustersWithoutHistoryAreLeftToTheUser() {
    let failure = #expect(throws: Failure.self) {
      try EtcdPlan(Self.cluster, Self.observation("2/? 1/? 1/?", record: "?"))
    }
    #expect(failure?.remedy?.hasPrefix("Kubewright cannot tell which data is newer") == true)
  }

  @Test func aHostThatHasLostTheRoleMayHaveReplacedData() throws {
    var cluster = Self.cluster
    cluster.hosts[2].roles = [.worker]
    _ = try EtcdPlan(cluster, Self.observation("2/2-1 2/2-1 1/1", record: "1"))
    #expect(throws: Failure.self) {
      try EtcdPlan(cluster, Self.observation("1/1 1/1 2/2-1", record: "1"))
    }
  }

  @Test func anUnfinishedRestoreIsNoEmptyCluster() {
    var found = EtcdObservation()
    found.record = found.record.after(.restore(seed: Self.hosts[0], token: "t", replacing: ["1"]))
    let failure = #expect(throws: Failure.self) { try EtcdPlan(Self.cluster, found) }
    #expect(failure?.actions == [.repeatRestore])
  }

  @Test func theSameHostsGetAnotherIDAfterAReset() throws {
    let begin = EtcdRecord.Event.found(Self.hosts, name: "test")
    let first = EtcdRecord().after(begin)
    #expect(first.after(begin) == first)
    let second = first.after(.serve).after(.reset(["a", "b", "c"], all: true)).after(begin)
    #expect(second.identity.replaced == [try #require(first.identity.id)])
    #expect(second.identity.id != first.identity.id && second.after(begin) == second)
  }
}
