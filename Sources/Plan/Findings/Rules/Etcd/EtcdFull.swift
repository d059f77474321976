// SPDX-License-Identifier: Apache-2.0

/// etcd's database has reached its quota, or is close to it.
enum EtcdFull: Rule {
  static let name = "etcd-full"

  static func findings(in evidence: Evidence) -> [Finding] {
    let members = evidence.hosts.compactMap(\.member.value)
    let isFull = members.contains(where: \.isFull)
    guard let worst = members.max(by: { $0.usedPercent < $1.usedPercent }),
      isFull || worst.isCrowded
    else { return [] }
    let compact = "run `kubewright etcd defragment`, which frees the space of deleted data"
    let raise = "set etcd.flags.quota-backend-bytes above \(worst.quota), and run `kubewright up`"
    return [
      Finding(
        .broken,
        isFull ? .etcd : .object(title: "quota"),
        isFull
          ? "etcd is out of space (alarm NOSPACE), so nothing can change"
          : "etcd is at \(worst.usedPercent) % of its quota",
        evidence: [
          "it has \(worst.usedSize >> 20) MiB of data and history, and a quota of \(worst.quota >> 20) MiB"
        ],
        explains: isFull ? evidence.hosts.map { .node($0.name) } : [],
        remedies: worst.isCrowded
          ? [raise, "delete objects that you do not need, then \(compact)"] : [compact, raise]
      )
    ]
  }
}
