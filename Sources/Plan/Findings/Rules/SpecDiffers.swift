// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A host or an add-on differs from the spec, in one of the ways that show without a plan.
///
/// `Evidence.tracing` adds the differences that only the plan shows.
enum SpecDiffers: Rule {
  static let name: String = "differs-from-spec"

  static func findings(in evidence: Evidence) -> [Finding] {
    let objects: [Finding] = (evidence.api.value?.missingObjects ?? []).map {
      Finding(
        .broken,
        .object(title: $0),
        "\($0) does not exist",
        remedies: [Remedies.up],
        assuming: [Remedies.up: .upInstalls]
      )
    }
    return evidence.hosts.flatMap { sysctls(of: $0, in: evidence.cluster) + rules(of: $0) }
      + objects
  }

  private static func sysctls(of host: HostEvidence, in cluster: ClusterSpec) -> [Finding] {
    guard host.runs("kubelet") == true else { return [] }
    var needed: [String] = cluster.network.byFamily.map {
      $0.isIPv6 ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward"
    }
    if cluster.manages(.podNetwork) {
      needed += cluster.network.byFamily.map {
        "net.bridge.bridge-nf-call-ip\($0.isIPv6 ? "6" : "")tables"
      }
    }
    return needed.filter { host.sample?.sysctls[$0] == 0 }.map {
      Finding(
        .broken,
        .machine(host.name, what: $0),
        "\($0) is 0, which breaks pod traffic",
        explains: [.pods(host.name)],
        repair: Remedies.up,
        remedies: ["if the value reverts to 0, look for it in /etc/sysctl.conf and /etc/sysctl.d"]
      )
    }
  }

  private static func rules(of host: HostEvidence) -> [Finding] {
    guard let gap = host.sample?.networkGap else { return [] }
    var finding = Finding(
      .broken,
      .pods(host.name),
      "lacks routes or firewall rules of the cluster",
      evidence: [gap],
      repair: Remedies.up + ", or wait two minutes until the host restores them",
      remedies: [Remedies.log(of: "kubewright-routes", on: host.name)]
    )
    finding.isAboutTraffic = true
    return [finding]
  }
}
