// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// What rendering a host needs to know about all hosts, computed once for one list of them.
final class HostIndex: Sendable, Equatable {
  struct Summary: Sendable {
    var byRole: [Role: [HostSpec]] = [:]
    var sshPorts: Set<Int> = []
  }

  private let known = Mutex<Summary?>(nil)

  func summary(of hosts: [HostSpec]) -> Summary {
    known.withLock { known in
      if let known { return known }
      var summary = Summary(sshPorts: Set(hosts.compactMap { $0.ssh?.port }))
      for host in hosts {
        for role in host.roles { summary.byRole[role, default: []].append(host) }
      }
      known = summary
      return summary
    }
  }

  /// Always true: the hosts themselves decide whether specs are equal.
  static func == (_: HostIndex, _: HostIndex) -> Bool { true }
}
