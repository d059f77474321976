// SPDX-License-Identifier: Apache-2.0

import Artifacts
import ClusterAPI
import PKI
import Planner
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Findings

/// Whether the next host may follow the host `a`.
@Suite struct RegressionCheckTests {
  /// What the API and the diagnosis say; `start` is nil for a DaemonSet without a pod there.
  struct Snapshot: Sendable {
    var start: String? = "1"
    var isReady = true
    var boot = "first"
    var isWanted = true
    /// Whether its container starts anew before each reading.
    var flaps = false
    var faults: [String] = []
  }

  private final class Node: Sendable {
    let moment: Mutex<Snapshot>
    let readings = Mutex(0)

    init(_ moment: Snapshot) { self.moment = Mutex(moment) }

    func answer(_ path: String) -> JSONValue {
      let now = moment.withLock { $0 }
      if path.contains("/nodes/") { return ["status": ["nodeInfo": ["bootID": .string(now.boot)]]] }
      if path.contains("/daemonsets/") {
        return ["status": ["desiredNumberScheduled": now.isWanted ? 1 : 0]]
      }
      guard let start = now.start else { return ["items": []] }
      let count = readings.withLock { readings in
        readings += 1
        return readings
      }
      let running: JSONValue = ["startedAt": .string(now.flaps ? "\(count)" : start)]
      let owner: JSONValue = ["kind": "DaemonSet", "name": "net", "controller": true]
      let ready: JSONValue = ["type": "Ready", "status": now.isReady ? "True" : "False"]
      let pod: JSONValue = [
        "metadata": ["name": "net-1", "namespace": "kube-system", "ownerReferences": [owner]],
        "status": ["conditions": [ready], "containerStatuses": [["state": ["running": running]]]],
      ]
      return ["items": [pod]]
    }

    /// A broken node explains broken pods.
    var faults: [HostFault] {
      moment.withLock { $0.faults }.map {
        HostFault(
          rule: "\($0)-rule",
          what: $0,
          part: $0,
          parts: $0 == "node" ? [$0, "pods"] : [$0]
        )
      }
    }
  }

  private func healthCheck(_ node: Node, in scratch: Scratch, tolerating: Set<String> = []) throws
    -> RegressionCheck
  {
    let clients = ClusterClients.simulated { _, path, _ in
      SecureClient.Reply(status: 200, body: node.answer(path).encoded)
    }
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "test")
    try state.create()
    var inputs = ReaderInputs(credentials: PKIStore(directory: state.pki))
    inputs.faults = { _ in node.faults }
    var stateReader = StateReader(
      cluster: clients.cluster,
      state: state,
      fleet: Fleet(members: []),
      artifacts: ArtifactStore(cache: scratch.path),
      events: { _ in },
      artifactEvents: { _ in },
      inputs: inputs
    )
    stateReader.tolerated = tolerating
    return RegressionCheck(
      healthCheck: HealthCheck(clients: clients, timeout: .seconds(30)) { _ in },
      stateReader: stateReader
    )
  }

  /// Returns the remedy if the health check stops the run.
  private func run(_ healthCheck: RegressionCheck, then change: () -> Void = {}) async throws
    -> String?
  {
    try await healthCheck.note(["a"], before: .reboot)
    change()
    do {
      try await Time.$source.withValue(JumpingTime()) { try await healthCheck.pass(["a"]) }
      return nil
    } catch let failure as Failure { return failure.remedy }
  }

  private static let cases: [(Snapshot, Snapshot, String?)] = [
    (Snapshot(), Snapshot(), nil),
    (Snapshot(), Snapshot(start: "2", boot: "second"), nil),
    (Snapshot(), Snapshot(isReady: false), "kube-system/net"),
    (Snapshot(), Snapshot(boot: "second"), "kube-system/net"),
    (Snapshot(), Snapshot(boot: "second", flaps: true), "kube-system/net"),
    (Snapshot(), Snapshot(start: nil), "kube-system/net"),
    (Snapshot(), Snapshot(start: nil, isWanted: false), nil),
    (Snapshot(isReady: false), Snapshot(isReady: false), nil),
    (Snapshot(), Snapshot(faults: ["node", "pods"]), "node-rule"),
    (Snapshot(faults: ["disk"]), Snapshot(faults: ["disk"]), nil),
    (Snapshot(faults: ["node"]), Snapshot(faults: ["pods"]), nil),
    (Snapshot(faults: ["pods"]), Snapshot(faults: ["node"]), "node-rule"),
  ]

  @Test(arguments: cases)
  func onlyARegressionStopsARun(_ before: Snapshot, _ after: Snapshot, _ regression: String?)
    async throws
  {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let node = Node(before)
    let first = try healthCheck(node, in: scratch)
    let remedy = try await run(first) { node.moment.withLock { $0 = after } }
    guard let regression else {
      #expect(remedy == nil)
      #expect(try first.held() == [])
      return
    }
    #expect(remedy?.hasSuffix("add --tolerate \(regression)") == true)
    #expect(try await run(healthCheck(node, in: scratch)) == remedy, "the next run stops too")
    #expect(try await run(healthCheck(node, in: scratch, tolerating: [regression])) == nil)
    #expect(try first.held() == [])
  }
}
