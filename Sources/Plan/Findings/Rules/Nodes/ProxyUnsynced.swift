// SPDX-License-Identifier: Apache-2.0

/// kube-proxy has written no rules for Services.
///
/// It keeps running, and may pass its health check, even if it has never reached the API.
enum ProxyUnsynced: HostRule {
  static let name = "proxy-unsynced"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard host.serviceRules != .written, evidence.api.value != nil else { return [] }
    return [
      Finding(
        .broken,
        .pods(host.name),
        "kube-proxy has not written the rules for services",
        log: "kube-proxy.service",
        repair: Remedies.up + ", which restores its files",
        remedies: [
          Remedies.log(of: "kube-proxy", on: host.name)
        ]
      )
    ]
  }
}
