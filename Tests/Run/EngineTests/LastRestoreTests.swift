// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Planner

/// The record of a restore guards against its repeat, so it must last as long as its cluster.
@Suite struct LastRestoreTests {
  static func restore(_ second: Int64, _ phase: RestoreRecord.Phase) throws -> RestoreRecord {
    let cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.etcd])]
    )
    var record = try RestoreRecord(
      .snapshot(host: "a", path: "/\(second).db"),
      of: ObservedState(cluster),
      replacing: EtcdClusters([:], recorded: EtcdIdentity()),
      mayContinue: false,
      at: Timestamp(seconds: second)
    )
    record.phase = phase
    return record
  }

  @Test(arguments: [RestoreRecord.Phase.serving, .started, .ended], [1, 2])
  func anUndoBringsItBack(phase: RestoreRecord.Phase, attempts: Int) throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "demo")
    try state.create()
    let first = try Self.restore(0, phase)
    for next in try [first] + (1...attempts).map({ try Self.restore(Int64($0), .stopped) }) {
      try state.update { $0.set(restore: next, etcd: next.etcd) }
    }
    try state.update { $0.set(restore: nil, etcd: first.etcd) }
    #expect(try state.read().lastRestore == Self.restore(0, .ended))
  }

  @Test(arguments: [RestoreRecord.Phase.stopped, .serving, .started, .ended])
  func aBackupKeepsItIfItsDataHasServed(phase: RestoreRecord.Phase) throws {
    let last = try Self.restore(0, phase)
    var record = StateRecord()
    record.set(restore: last, etcd: last.etcd)
    record.endRestore()
    let expected = phase == .stopped ? nil : try Self.restore(0, .ended)
    #expect(record.lastRestore == expected)
  }
}
