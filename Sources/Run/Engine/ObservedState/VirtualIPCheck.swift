// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Values

extension Fleet {
  /// Checks from a control plane host that no other machine uses a virtual IP that is new in the
  /// spec.
  /// - Throws: `Failure` (`preflight`) if the address is in use.
  func requireFreeVirtualIP(of cluster: ClusterSpec, facts: [String: HostFacts]) async throws {
    let conflicts = VirtualIPConflicts(cluster: cluster, facts: facts)
    guard let (host, script) = conflicts.question, let member = self[host] else { return }
    let answer = try await member.run(
      script,
      or: "cannot find out whether the virtual IP is free",
      remedy: "run the same command again"
    )
    if let fault = conflicts.fault(in: answer, of: host) { throw fault }
  }
}
