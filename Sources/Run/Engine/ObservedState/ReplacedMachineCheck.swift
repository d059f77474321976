// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Manifests
import Planner
import Spec
import Values

/// Blocks the reset of a machine that is recorded as replaced but still serves its Node.
///
/// A replaced machine is reset without a drain. The Node's status does not prove the record wrong,
/// because the kubelets of both the old and the new machine report to that Node.
struct ReplacedMachineCheck {
  let clients: ClusterClients

  /// - Throws: `Failure` (`state`).
  func run(_ observedState: ObservedState) async throws {
    guard observedState.cluster.manages(.allNodes),
      observedState.departures.count < observedState.cluster.hosts.count
    else { return }
    for name in observedState.departures.filter(\.isReplaced).map(\.host.name) {
      let node: JSONValue? = try await unlessDown {
        try await clients.withAnyAPI { try await $0.get("/api/v1/nodes/\(name)") ?? .null }
      }
      guard let node, let facts = observedState.facts[name], Self.serves(facts, node) else {
        continue
      }
      throw Failure(
        .state,
        host: name,
        "serves its node, but \(observedState.record.directory) has another machine with this name",
        why: "the directory may be outdated, and the node would not be drained",
        remedy:
          "if this is the new machine, use the newest state directory; if it is the previous one, "
          + "run `systemctl stop kubelet` on it, and try again in a minute"
      )
    }
  }

  /// Whether the node is Ready, and its last report came from this machine.
  static func serves(_ facts: HostFacts, _ node: JSONValue) -> Bool {
    let node = NodeView(node)
    return node.bootID == facts.bootID && node.machineID == facts.machineID && node.isReady
  }
}
