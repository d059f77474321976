// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// A component is running with an input that has changed since it started.
enum InputChanged: HostRule {
  static let name: String = "input-changed"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let services: [Finding] = evidence.cluster.services(on: host.spec).compactMap { service in
      let edited: [String] = sample.drift.editedInputs[service.unit] ?? []
      let binary: String? = sample.drift.replacedBinaries[service.unit]
      guard !edited.isEmpty || binary != nil else { return nil }
      return Finding(
        .advice,
        .service(binary: service.binary, host.name),
        "\(service.binary) runs with files that have changed since its start",
        evidence: edited + [binary].compactMap(\.self),
        repair: edited.isEmpty ? nil : Remedies.up + ", which restores the files that it manages",
        remedies: ["to use them now, \(Remedies.restart(service.unit))"]
      )
    }
    return services + staleDNS(on: host, sample.drift.dnsUpstreams, in: evidence.cluster)
  }

  private static func staleDNS(on host: HostEvidence, _ used: [IPAddress], in cluster: ClusterSpec)
    -> [Finding]
  {
    // Ignore service addresses: CoreDNS pods that forward to the cluster's DNS are not the add-on's
    // own.
    let previous: [IPAddress] = used.filter {
      !$0.isLoopback && !cluster.network.serviceCIDR.contains($0)
    }.distinct
    let present: [IPAddress] = host.facts?.setup?.podResolvers ?? []
    guard cluster.addons.dns.type != DNSType.none, cluster.addons.dns.upstreams.isEmpty,
      !previous.isEmpty, !present.isEmpty, !present.contains(where: previous.contains)
    else { return [] }
    return [
      Finding(
        .advice,
        .machine(host.name, what: "name servers"),
        "its DNS pod queries name servers that the host no longer has",
        evidence: [
          "it asks \(previous.map(\.description).brief)",
          "the host has \(present.map(\.description).brief)",
        ],
        remedies: ["run `kubectl rollout restart deployment/coredns -n kube-system`"]
      )
    ]
  }
}
