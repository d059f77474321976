// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
package import Values

extension ObservedState {
  /// Returns the failed workers that a run leaves out, so that it can still repair another host.
  ///
  /// A `touched` host has received a rolling change, so the rollout must stop there.
  package func workersToLeaveOut(after failures: [Failure], touched: Set<String>)
    -> [String: Failure]
  {
    let workers: Set<String> = Set(cluster.hosts.filter { $0.roles == [.worker] }.map(\.name))
    var failed: [String: Failure] = [:]
    for failure in failures {
      guard failure.kind == .step, let host = failure.host, workers.contains(host),
        !touched.contains(host), facts[host]?.manifestCluster != nil
      else { return [:] }
      failed[host] = failure
    }
    return hosts.contains { failed[$0.host] == nil && $0.awaitsRepair } ? failed : [:]
  }
}

extension HostState {
  /// Whether the host's changes only restore a service that it had before.
  fileprivate var awaitsRepair: Bool {
    changes.contains {
      $0.id.kind == Unit.kind && [.start, .restart].contains($0.action)
        && observed[$0.id]?.exists == true
    } && keepsSettings(in: HostPlan(host: host, changes: changes))
  }
}
