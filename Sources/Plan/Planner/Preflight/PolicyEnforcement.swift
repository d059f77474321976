// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
import Resources
package import Spec
import Values

/// How a run changes the enforcement of NetworkPolicy for pods that already run.
package enum PolicyEnforcement: Sendable {
  case begins
  case ends

  private static let unit = ResourceID(kind: Unit.kind, name: KubeRouter.unit)

  /// Returns nil if enforcement does not change, even if nodes join or leave.
  package init?(_ hosts: [HostState], engine: PolicyEngine) {
    let changes = hosts.contains { host in
      host.observed[Planner.kubeletUnit]?.exists == true
        && host.changes.contains {
          $0.id == Self.unit && ($0.action == .start || $0.action == .remove)
        }
    }
    guard changes else { return nil }
    self = engine == .none ? .ends : .begins
  }

  /// Returns the plan's warning about `policies`, which is nil if the API does not answer.
  package func warning(about policies: [String]?) -> String? {
    let effect = "NetworkPolicy objects \(self == .begins ? "begin" : "cease") to apply"
    guard let policies else { return "all \(effect); the API does not list them now" }
    guard !policies.isEmpty else { return nil }
    let most = 100
    let names = policies.sorted().prefix(most).joined(separator: ", ")
    let rest = policies.count > most ? " and \(policies.count - most) more" : ""
    return "these \(effect): \(TerminalText.escape(names))\(rest)"
  }

  /// Returns a warning if kube-router starts on hosts with a firewall, for a cluster without
  /// `network.podFirewall`.
  package static func firewallWarning(_ hosts: [HostState], facts: [String: HostFacts]) -> String? {
    let names = hosts.filter { host in
      facts[host.host]?.hasFirewall == true
        && host.changes.contains { $0.id == unit && $0.action == .start }
    }.map(\.host)
    guard !names.isEmpty else { return nil }
    return "with kube-router, pods on \(PackageChecks.list(names)) may reach ports of their own "
      + "node that its firewall closes: set `network.podFirewall: true`"
  }

  /// Returns why a worker cannot run kube-router; nil if it can, or if the host is not a worker.
  package static func blocker(on host: HostSpec, facts: HostFacts) -> String? {
    guard host.roles.contains(.worker) else { return nil }
    if host.profile(by: facts) == .eos { return "it is a switch, whose packet filter EOS manages" }
    if facts.architecture == .x86 { return "kube-router has no build for 32-bit x86" }
    if facts.lacksForProxy.contains("ip_set"), !facts.awaitsExtraModules {
      return "its kernel has no module ip_set"
    }
    return facts.packageManager == nil && facts.tools["ipset"] == nil
      ? "it has neither `ipset` nor a package manager" : nil
  }

  static func faults(of host: HostSpec, in cluster: ClusterSpec, facts: HostFacts) -> [Failure] {
    guard cluster.network.policy == .kubeRouter, let why = blocker(on: host, facts: facts) else {
      return []
    }
    return [
      Failure(
        .preflight,
        host: host.name,
        "cannot run kube-router, so no NetworkPolicy would protect its pods",
        why: why,
        remedy:
          """
          give the role worker only to hosts that can run kube-router, or set \
          spec.network.policy to none
          """
      )
    ]
  }
}
