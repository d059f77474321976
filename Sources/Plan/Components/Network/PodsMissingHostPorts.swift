// SPDX-License-Identifier: Apache-2.0

package import Facts
import Values

/// The pods on a node whose hostPort firewall rules are missing.
///
/// The portmap CNI plugin writes these rules only when a pod starts, so the network script cannot
/// restore them.
package struct PodsMissingHostPorts: Sendable {
  /// `NAMESPACE/NAME`.
  private let pods: [String]

  /// Returns nil if there are none.
  package init?(_ facts: HostFacts) {
    pods = (facts.setup?.closedPorts ?? []).sorted()
    if pods.isEmpty { return nil }
  }

  package var what: String { "the hostPort of \(pods.joined(separator: ", ")) is closed" }

  package static let why =
    "something flushed the host's firewall rules, and only a new pod gets them again"

  package var remedy: String {
    let commands = pods.map { pod in
      let names = pod.split(separator: "/", maxSplits: 1).map(String.init)
      return "`\(Shell.command(["kubectl", "delete", "pod", "-n"] + names))`"
    }
    return "replace each pod: \(commands.joined(separator: ", "))"
  }
}
