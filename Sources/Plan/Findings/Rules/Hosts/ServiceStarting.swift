// SPDX-License-Identifier: Apache-2.0

import Spec

/// A service is still starting: it has not failed, but does not work yet.
enum ServiceStarting: HostRule {
  static let name: String = "service-starting"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let blocked: [Subsystem] = host.serviceFaults(in: evidence.cluster) { _ in true }
      .flatMap { $0.subject.dependents(in: evidence.cluster) }
    return evidence.cluster.services(on: host.spec).compactMap { service -> Finding? in
      let binary: String = service.binary
      let isYoung: Bool = sample.youngUnits.contains(service.unit)
      let reply: HostSample.Reply? = sample.units[service.unit]?.reply
      guard reply == .starting || isYoung && isAwaited(binary, on: host, in: evidence),
        !blocked.contains(.service(binary: binary, host.name))
      else {
        return nil
      }
      var finding: Finding = Finding(
        .advice,
        .service(binary: binary, host.name),
        "\(binary) is starting",
        explains: binary == "etcd" && !evidence.hasQuorum() ? [.etcd] : [],
        remedies: ["wait a minute, and run `kubewright status` again"]
      )
      finding.isPassing = true
      if binary == "etcd" { finding.cause = .etcd }
      return finding
    }
  }

  /// Whether a running component has yet to do its first work.
  private static func isAwaited(_ binary: String, on host: HostEvidence, in evidence: Evidence)
    -> Bool
  {
    switch binary {
    case "kube-apiserver": host.server.error != nil
    case "kube-proxy": host.serviceRules == .pending
    case "kubelet": evidence.api.value != nil && host.node?.isReady != true
    default:
      LeaderMissing.findings(in: evidence).contains { $0.subject == .leader(binary: binary) }
    }
  }
}
