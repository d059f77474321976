// SPDX-License-Identifier: Apache-2.0

import Findings
import Planner
import Values

/// Compares one host with its health baseline across repeated polls.
struct HostComparison {
  let baseline: Baseline
  let tolerated: Set<String>
  /// How long a container that has started must stay ready: many crash after some seconds.
  let settling: Duration
  /// When each DaemonSet entered its current state.
  private var seen: [String: (start: String?, since: Duration)] = [:]

  init(_ baseline: Baseline, tolerated: Set<String>, settling: Duration) {
    self.baseline = baseline
    self.tolerated = tolerated
    self.settling = settling
  }

  /// The DaemonSets that must be ready again.
  var daemonSets: [String] { baseline.daemonSets.keys.filter { !tolerated.contains($0) }.sorted() }

  /// Returns the DaemonSets of the baseline that are not yet stable on this node.
  ///
  /// `lacking` names the DaemonSets that have fewer pods than they want. A missing pod of any other
  /// DaemonSet is fine, because it may have been removed on purpose.
  mutating func regressions(
    among pods: [String: DaemonPod],
    lacking: Set<String>,
    bootID: String?,
    at now: Duration
  ) -> [PendingCondition] {
    daemonSets.compactMap { name -> PendingCondition? in
      let pod: DaemonPod? = pods[name]
      let problem: String? =
        pod?.problem ?? (pod == nil && lacking.contains(name) ? "it has no pod there" : nil)
      if let problem {
        seen[name] = nil
        return PendingCondition(
          name: name,
          text: "the DaemonSet \(name) is not ready again: \(problem)"
        )
      }
      guard pod?.start != baseline.daemonSets[name] else {
        // After a reboot, an unchanged pod status is stale: the kubelet has not reported it yet.
        let text: String = "the DaemonSet \(name) has not started since the reboot"
        return bootID == baseline.bootID ? nil : PendingCondition(name: name, text: text)
      }
      if seen[name] == nil || seen[name]?.start != pod?.start { seen[name] = (pod?.start, now) }
      guard now < (seen[name]?.since ?? now) + settling else { return nil }
      let text: String =
        "the DaemonSet \(name) has not been ready for \(settling.components.seconds) s"
      return PendingCondition(name: name, text: text)
    }
  }

  func regressions(among faults: [HostFault]) -> [PendingCondition] {
    var known: Set<String> = Set(baseline.brokenParts)
    return faults.compactMap { fault -> PendingCondition? in
      let isNew: Bool = !known.contains(fault.part) && !tolerated.contains(fault.rule)
      // The side effects of a fault do not count as further regressions.
      known.formUnion(fault.parts)
      return isNew ? PendingCondition(name: fault.rule, text: fault.what) : nil
    }
  }
}
