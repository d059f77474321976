// SPDX-License-Identifier: Apache-2.0

import Spec

/// A service has not failed, and does not work yet.
enum ServiceStarting: HostRule {
  static let name: String = "service-starting"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let blocked: [Part] = host.serviceFaults(in: evidence.cluster) { _ in true }
      .flatMap { $0.subject.dependents(in: evidence.cluster) }
    return evidence.cluster.services(on: host.spec).compactMap { service -> Finding? in
      let (program, isYoung): (String, Bool) = (
        service.program, sample.youngUnits.contains(service.unit)
      )
      let reply: HostSample.Reply? = sample.units[service.unit]?.reply
      guard reply == .starting || isYoung && isAwaited(program, on: host, in: evidence),
        !blocked.contains(.service(program: program, host.name))
      else {
        return nil
      }
      var finding: Finding = Finding(
        .advice,
        .service(program: program, host.name),
        "\(program) is starting",
        explains: program == "etcd" && !evidence.hasQuorum() ? [.etcd] : [],
        remedies: ["wait a minute, and run `kubewright status` again"]
      )
      finding.isPassing = true
      if program == "etcd" { finding.cause = .etcd }
      return finding
    }
  }

  /// Whether a running component has yet to do its first work.
  private static func isAwaited(_ program: String, on host: HostEvidence, in evidence: Evidence)
    -> Bool
  {
    switch program {
    case "kube-apiserver": host.server.error != nil
    case "kube-proxy": host.lacksServiceRules
    case "kubelet": evidence.api.value != nil && host.node?.isReady != true
    default:
      LeaderMissing.findings(in: evidence).contains { $0.subject == .leader(program: program) }
    }
  }
}
