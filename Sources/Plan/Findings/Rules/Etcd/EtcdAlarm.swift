// SPDX-License-Identifier: Apache-2.0

import Values

/// etcd has raised the CORRUPT alarm, but no reachable member differs from a majority.
enum EtcdAlarm: Rule {
  static let name: String = "etcd-alarm"

  static func findings(in evidence: Evidence) -> [Finding] {
    let alarmed: [HostEvidence] = evidence.hosts.filter { $0.member.value?.isCorrupt == true }
    guard !alarmed.isEmpty else { return [] }
    let hashes: [String] = alarmed.compactMap { $0.member.value?.hash?.short }
    let unknown: [String] = alarmed.filter { $0.member.value?.hash == nil }.map(\.name)
    let supply: String =
      "if etcdctl is missing on \(unknown.joined(separator: ", ")), add a source that has it to "
      + "spec.artifacts.sources; then "
    let disarm: String =
      (unknown.isEmpty ? "" : supply)
      + "\(Remedies.up), which compares the members and disarms the alarm"
    let choose: [String] =
      ["no majority has the same data; if a member does not answer, start it"]
      + alarmed.map {
        "if you trust the data of \($0.name): `kubewright restore --from \($0.name)`"
      }
      + ["restore a snapshot or a backup from before the alarm"]
    return [
      Finding(
        .broken,
        .etcd,
        "etcd has the alarm CORRUPT, so nothing can change",
        evidence: alarmed.map {
          "the data hash of \($0.name) is \($0.member.value?.hash?.short ?? "unknown")"
        },
        explains: evidence.hosts.map { .node($0.name) },
        remedies: Set(hashes).count > 1 ? choose : [disarm]
      )
    ]
  }
}
