// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

/// A data directory's file system is not mounted, or was mounted only after its service started.
///
/// The rule uses facts and needs no `HostSample`, because a host without /var/lib has also lost its
/// identity file.
enum DiskMissing: Rule {
  static let name: String = "disk-missing"

  static func findings(in evidence: Evidence) -> [Finding] {
    evidence.hosts.compactMap { host -> Finding? in
      guard let facts = host.facts else { return nil }
      let disks = HostDisks(
        of: host.spec,
        in: evidence.cluster,
        facts: facts,
        recorded: host.recordedFacts
      )
      guard let failure = disks.loss ?? disks.lateMount else { return nil }
      var finding = Finding(failure, about: .host(host.name))
      // Hide these findings: they would recommend `up`, which skips this host.
      finding.explains = [.machine(host.name, what: HostDrift.name), .link(host.name)]
      return finding
    }
  }
}
