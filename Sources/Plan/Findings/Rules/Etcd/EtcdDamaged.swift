// SPDX-License-Identifier: Apache-2.0

import Values

/// A member's files are damaged.
enum EtcdDamaged: HostRule {
  static let name = "etcd-damaged"

  /// etcd has no exit code for corruption, so these errors from bbolt and etcd's log identify it.
  private static let errors =
    KnownError.ofDatabase + [
      "crc mismatch", "snapshot file doesn't exist",
      "does not match with snapshot", "max entry size limit exceeded", "raft log corrupted",
    ]

  static func isDamaged(_ host: HostEvidence, in evidence: Evidence) -> Bool {
    if let member = host.member.value {
      // The alarm does not identify the damaged member: in etcd 3.4.23 it names none.
      guard let hash = member.hash, let majority = evidence.majorityHash else { return false }
      return hash != majority
    }
    return ["activating", "failed"].contains(host.sample?.units["etcd.service"]?.state)
      && UnitLog.essence(of: host.logs["etcd.service", default: []]).contains { line in
        errors.contains { line.contains($0) }
      }
  }

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard isDamaged(host, in: evidence) else { return [] }
    let crashes = host.member.value == nil
    let aside =
      "on the host, run `systemctl stop etcd && mv /var/lib/etcd/member /var/lib/etcd/damaged-$(date +%s)`"
    return [
      Finding(
        .broken,
        host.etcd,
        "etcd's database is damaged",
        evidence: crashes ? [] : ["alarm CORRUPT: its data differs from the majority's"],
        log: "etcd.service",
        // The alarm also stops the other members.
        explains: crashes ? [] : [.etcd],
        remedies: evidence.hasQuorum(without: host.name)
          ? ["\(aside); then \(Remedies.rejoin)"] : Remedies.restore(evidence)
      )
    ]
  }
}
