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
      // With an edited or a missing file, the previous one may be all that keeps the service alive.
      let restart: String? = binary.flatMap { path -> String? in
        guard edited.isEmpty, sample.drift.goneFiles.isEmpty else { return nil }
        let test: String = Shell.command([path, service.binary == "haproxy" ? "-v" : "--version"])
        return "to use it now, on the host, run `\(test) && systemctl restart \(service.unit)`"
      }
      return Finding(
        .advice,
        .service(binary: service.binary, host.name),
        "\(service.binary) runs with files that have changed since its start",
        evidence: edited + [binary].compactMap(\.self),
        repair: restart == nil ? Remedies.up + ", which restores the files that it manages" : nil,
        remedies: [restart ?? "check the other files before the service's next start"]
      )
    }
    return services + staleDNS(on: host, sample.drift.dnsUpstreams, in: evidence)
  }

  private static func staleDNS(on host: HostEvidence, _ used: [IPAddress], in evidence: Evidence)
    -> [Finding]
  {
    let cluster: ClusterSpec = evidence.cluster
    // Ignore service addresses: CoreDNS pods that forward to the cluster's DNS are not the add-on's
    // own.
    let previous: [IPAddress] = used.filter {
      !$0.isLoopback && !cluster.network.serviceCIDR.contains($0)
    }.distinct
    let present: [IPAddress] = host.facts?.setup?.podResolvers ?? []
    guard cluster.addons.dns.type != DNSType.none, cluster.addons.dns.upstreams.isEmpty,
      !previous.isEmpty, !present.isEmpty, !present.contains(where: previous.contains)
    else { return [] }
    // A new pod may start on any worker. It stops if it forwards queries to itself.
    let setups: [HostSetup] = evidence.hosts(with: .worker).compactMap { $0.facts?.setup }
    let tests: [String] = setups.compactMap(\.podResolvers.first).distinct.map {
      "</dev/tcp/\($0)/53"
    }
    let test: String = "timeout 5 bash -c \(Shell.quote(tests.joined(separator: " && ")))"
    let restart: String =
      "on the host, test the new name servers with `\(test)`; only if that succeeds, run "
      + "`kubectl rollout restart deployment/coredns -n kube-system`"
    return [
      Finding(
        .advice,
        .machine(host.name, what: "name servers"),
        "its DNS pod queries name servers that the host no longer has",
        evidence: [
          "it asks \(previous.map(\.description).brief)",
          "the host has \(present.map(\.description).brief)",
        ],
        remedies: [
          setups.allSatisfy { $0.localResolver == nil } ? restart : nil,
          "before a DNS pod restarts, correct the hosts' name servers, or set addons.dns.upstreams",
        ]
      )
    ]
  }
}
