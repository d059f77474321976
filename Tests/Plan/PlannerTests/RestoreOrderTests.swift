// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Testing
import Values

@testable import Planner
@testable import Resources

@Suite struct RestoreOrderTests {
  private static let cases: [(String, [[String]])] = [
    (Probe.keepalivedConfiguration, [[], ["update"], ["reload"]]),
    ("/etc/other.conf", [["update", "reload"], [], []]),
  ]

  /// `actions` are those of the preparation, of the switch, and of the plan after it.
  @Test(arguments: cases)
  func aUnitReloadsAfterItsFileHasChanged(path: String, actions: [[String]]) throws {
    let file = File(path: path, text: "new peers", reason: "")
    let unit = Resources.Unit(name: "a.service", rereads: [file], reason: "")
    let desired: [StagedResource] = [.init(.prepare, .file(file)), .init(.prepare, .unit(unit))]
    var running = Observation(exists: true, attributes: ["active": "active", "enabled": "enabled"])
    running.attributes["stamp"] = "former"
    let observed = [
      file.id: Observation(exists: true, attributes: ["type": "file"]), unit.id: running,
    ]
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: IPAddress(raw: 1),
      roles: [.etcd, .controlPlane]
    )
    let kubernetes = KubernetesSpec(version: KubernetesVersion(1, 30, 2))
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: kubernetes,
        controlPlane: ControlPlaneSpec(),
        hosts: [host]
      )
    )
    observedState.hosts = [HostState("a", desired, observed, [])]
    let record = try RestoreRecord(
      .member(host: "a"),
      of: observedState,
      replacing: EtcdClusters([:], recorded: EtcdIdentity()),
      mayContinue: false,
      at: Timestamp(seconds: 0)
    )

    let order = RestoreOrder(observedState, record)
    var phases: [[Change]] = [order.preparation, order.switching].map(Self.changes)
    if phases.joined().contains(where: { $0.id == unit.id }) {
      running.attributes["stamp"] = unit.configHash([:])
    }
    let context = PlanContext(changed: [], fingerprints: [:])
    phases.append([unit.change(from: running, in: context)].compactMap(\.self))
    let found: [[String]] = phases.map { $0.map(\.action.rawValue) }
    #expect(found == actions)
  }

  private static func changes(in steps: [Step]) -> [Change] {
    var changes: [Change] = []
    for case .change(let batch) in steps.map(\.action) { changes += batch.flatMap(\.changes) }
    return changes
  }
}
