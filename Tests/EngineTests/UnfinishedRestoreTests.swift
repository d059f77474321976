// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import FoundationEssentials
import Spec
import Testing
import Values

@testable import Engine

/// How long the record says that a restore is unfinished, and what `up` refuses until then.
@Suite struct UnfinishedRestoreTests {
  private static let a = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.etcd])
  private static let b = HostSpec(name: "b", ssh: nil, nodeIP: IPAddress(raw: 2), roles: [.etcd])
  private static let cluster = ClusterSpec(
    name: "test",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
    controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
    hosts: [a, b]
  )

  /// What a run finds if `holders` have data; their members answer only if `answer` is true.
  private static func survey(
    _ record: EtcdRecord,
    _ holders: [HostSpec],
    answer: Bool = false,
    disabled: Set<String> = []
  ) throws -> EtcdMembers {
    let names = Set(holders.map(\.name))
    let members = holders.map {
      EtcdAPI.Member(id: $0.name, name: $0.name, peerURLs: [Etcd.peerURL(of: $0)], isLearner: false)
    }
    var found = EtcdMembers.CurrentState(
      withData: names,
      isInstalled: true,
      members: answer ? members : nil,
      healthy: answer ? names : [],
      record: try JSONDecoder().decode(EtcdRecord.self, from: JSONEncoder().encode(record))
    )
    found.disabled = disabled
    return try EtcdMembers(cluster, found)
  }

  @Test("former data is refused before and after the restored member starts", arguments: 0...1)
  func formerData(runs: Int) throws {
    var record = EtcdRecord.restored(on: Self.a)
    for _ in 0..<runs { record = try Self.survey(record, [Self.a]).recordWhenDone(Self.cluster) }
    let failure = #expect(throws: Failure.self) { try Self.survey(record, [Self.a, Self.b]) }
    #expect(failure?.description.contains("b: holds etcd's data from before the restore") == true)
  }

  @Test func aNewMemberOnRecordCountsOnlyAfterItsStart() throws {
    let record = try Self.survey(.restored(on: Self.a), [Self.a], answer: true).record
    #expect(throws: Failure.self) { try Self.survey(record, [Self.a, Self.b], disabled: ["b"]) }
    #expect(try Self.survey(record, [Self.a, Self.b]).isUnknown)
  }

  @Test func itEndsWhenTheOthersHaveJoined() throws {
    let joining = try Self.survey(.restored(on: Self.a), [Self.a], answer: true)
    #expect(joining.record.isRestoring == true)
    #expect(joining.recordWhenDone(Self.cluster).isRestoring == nil)
  }

  @Test func anotherOperatorMayEndIt() throws {
    let seen = try Self.survey(.restored(on: Self.a), [Self.a, Self.b], answer: true)
    #expect(try Self.survey(seen.record, [Self.a, Self.b]).isUnknown)
  }

  /// Such a record names no release, and another operator may have added the second member.
  @Test func aRecordOfAnEarlierVersionIsFinished() throws {
    let record = EtcdRecord(initialClusters: ["a": .restored(on: Self.a)], isFormed: true)
    #expect(try Self.survey(record, [Self.a, Self.b]).isUnknown)
  }
}
