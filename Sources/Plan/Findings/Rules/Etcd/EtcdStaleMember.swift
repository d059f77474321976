// SPDX-License-Identifier: Apache-2.0

/// A member has the data of another etcd cluster, such as a disk from before a restore.
enum EtcdStaleMember: HostRule {
  static let name = "etcd-stray"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let stray = host.strayData else { return [] }
    return [
      Finding(
        .broken,
        host.etcd,
        "its member is \(stray)",
        remedies: ["`kubewright plan` shows how to keep either cluster's data"]
      )
    ]
  }
}
