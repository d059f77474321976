// SPDX-License-Identifier: Apache-2.0

import Values

/// An API server is stopped, crashes, hangs or is not ready.
enum ServerDown: HostRule {
  static let name = "api-server-down"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let binary = "kube-apiserver"
    let unit = "kube-apiserver.service"
    let faults = host.serviceFaults(in: evidence.cluster) { $0 == binary }
    guard faults.isEmpty, let why = host.server.error else { return faults }
    var isSilent: Bool = false
    if case .failed(let failure) = host.server {
      isSilent = [.unreachable, .deadline].contains(failure.kind)
    }
    var finding = Finding(
      .broken,
      .service(binary: binary, host.name),
      isSilent ? "the API server does not answer" : "the API server is not ready",
      evidence: [why],
      log: unit,
      repair: Remedies.up + ", which restores its files",
      remedies: [
        Remedies.log(of: unit, on: host.name)
      ]
    )
    // /readyz prints `[-]etcd` if its etcd check fails.
    if why.contains("[-]etcd") { finding.cause = .members }
    return [finding]
  }
}
