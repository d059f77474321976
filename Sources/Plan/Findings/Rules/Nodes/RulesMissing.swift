// SPDX-License-Identifier: Apache-2.0

/// Something has removed routes or firewall rules of the cluster.
enum RulesMissing: HostRule {
  static let name = "network-rules-missing"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let gap = sample.networkGap else { return [] }
    return [
      Finding(
        .broken,
        .pods(host.name),
        "lacks routes or firewall rules of the cluster",
        evidence: [gap],
        repair: Remedies.up + ", or wait two minutes until the host restores them",
        remedies: [Remedies.log(of: "kubewright-routes", on: host.name)]
      )
    ]
  }
}
