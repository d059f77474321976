// SPDX-License-Identifier: Apache-2.0

/// A disk from before a restore is back.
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
