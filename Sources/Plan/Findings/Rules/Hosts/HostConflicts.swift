// SPDX-License-Identifier: Apache-2.0

import Values

/// A preflight check of `up` fails on a host.
enum HostConflicts: HostRule {
  static let name: String = "host-conflict"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    host.conflicts.filter { $0.kind == .breaking || $0.kind == .doubt }.map { conflict in
      let subject: Subsystem = .machine(host.name, what: conflict.failure.what)
      return Finding(
        conflict.failure,
        about: subject,
        conflict.kind == .breaking ? .broken : .advice
      )
    }
  }
}
