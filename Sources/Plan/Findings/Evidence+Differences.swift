// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Traces failures to what differs from the applied spec on their paths.
extension Evidence {
  /// What a part needs of one host, or of the API if `host` is nil.
  struct Need: Hashable {
    let host: String?
    let use: Difference.Use
  }

  /// Returns everything that the part of a finding needs, and that `up` maintains.
  func path(of finding: Finding) -> Set<Need> {
    func on(_ hosts: [String?], _ uses: Difference.Use...) -> [Need] {
      hosts.flatMap { host in uses.map { Need(host: host, use: $0) } }
    }
    let servers: [String?] = cluster.hosts(with: .controlPlane).map(\.name)
    let members: [String?] = cluster.hosts(with: .etcd).map(\.name)
    let ends: [String?] = probes.filter { !$0.works }.flatMap {
      [$0.source] + [$0.host].compactMap(\.self)
    }
    func link(_ host: String) -> [Need] {
      on([host], .service("kubelet"), .service("haproxy")) + on([host] + servers, .traffic)
    }
    func pods(_ hosts: [String?]) -> [Need] {
      on(hosts, .pods, .traffic, .service("kubelet"), .service("kube-proxy"), .service("flanneld"))
    }
    if finding.rule == TrafficFails.name { return Set(pods(ends) + on([nil], .addon, .access)) }
    switch finding.subject {
    case .service(let binary, let host):
      let peers: [String?] = mayBeBlocked(finding) ? [host] + members : []
      return Set(on([host], .service(binary)) + on(peers, .traffic))
    case .link(let host): return Set(link(host))
    case .node(let host): return Set(link(host) + on([host], .pods) + on([nil], .access))
    case .pods(let host): return Set(pods([host]) + on([nil], .access))
    case .pressure(let host, _) where finding.hasEnded: return Set(on([host], .pods))
    case .etcd, .members, .api: return Set(on(servers + members, .traffic))
    case .leader(let binary): return Set(on(servers, .service(binary)) + on([nil], .access))
    case .object where finding.repair != nil || finding.isUnfinishedWork:
      return Set(on([nil], .addon, .access))
    default: return []
    }
  }

  /// Makes a difference on a failure's path its first cause, and `up` its first remedy.
  ///
  /// A difference in another place becomes one finding about that place, instead of its victims.
  func tracing(_ findings: [Finding], besides machines: Set<String>) -> [Finding] {
    guard let planned else { return findings }
    let differences: [Difference] = planned.differences.filter { !machines.contains($0.host ?? "") }
    var traced: [[Finding]] = []
    var causes: [String?: (index: Int, found: [Difference])] = [:]
    for var finding in findings {
      let needs: Set<Need> = finding.severity == .broken ? path(of: finding) : []
      let found: [Difference] = differences.filter { difference in
        difference.uses.contains { needs.contains(Need(host: difference.host, use: $0)) }
      }
      let own: [Difference] = found.filter { $0.host == finding.host }
      if let other = found.first, own.isEmpty, !planned.continuesRun {
        if causes[other.host] == nil {
          causes[other.host] = (traced.count, found.filter { $0.host == other.host })
          traced.append([])
        }
        if let index = causes[other.host]?.index { traced[index].append(finding) }
        continue
      }
      finding.hasDifferences = !own.isEmpty
      finding.evidence.insert(contentsOf: Self.lines(of: own), at: 0)
      traced.append([finding])
    }
    for (host, cause) in causes {
      traced[cause.index] = [Self.finding(on: host, cause.found, victims: traced[cause.index])]
    }
    return traced.flatMap(\.self)
  }

  private static func lines(of differences: [Difference]) -> [String] {
    differences.prefix(4).map(\.line)
      + (differences.count > 4 ? ["`kubewright plan` shows \(differences.count - 4) more"] : [])
  }

  private static func finding(on host: String?, _ differences: [Difference], victims: [Finding])
    -> Finding
  {
    let names: String = differences.map(\.name).brief
    var finding = Finding(
      .broken,
      host.map { .machine($0, what: SpecDiffers.name) } ?? .object(title: names),
      "\(names) \(differences.count == 1 ? "differs" : "differ") from the spec",
      evidence: lines(of: differences) + victims.descriptions,
      repair: Remedies.up,
      remedies: victims.first?.remediesElsewhere ?? []
    )
    finding.rule = SpecDiffers.name
    finding.hasDifferences = true
    return finding
  }

  /// Reports once, and about the server, that all nodes have lost their connection to it.
  func joiningVictims(_ findings: [Finding]) -> [Finding] {
    var all: [Finding] = findings
    let servers: [HostEvidence] = hosts(with: .controlPlane)
    let others: Int = hosts.count {
      $0.node != nil && $0.spec.roles.contains(.worker) && !$0.spec.roles.contains(.controlPlane)
    }
    let titles: [(rule: String, what: String)] = [
      (NodeCannotReachAPI.name, "no worker reaches the API"),
      (
        KubeletUnreachable.name, "the API server reaches no worker's kubelet, so logs and exec fail"
      ),
    ]
    for (rule, what) in titles {
      // A name that a host cannot resolve is that host's own fault.
      func isVictim(_ finding: Finding) -> Bool {
        finding.rule == rule && !finding.hasDifferences
          && hosts.first { $0.name == finding.host }?.sample?.link?.reply != .unresolved
      }
      let victims: [Finding] = all.filter(isVictim)
      guard victims.count >= max(2, others), let index = all.firstIndex(where: isVictim) else {
        continue
      }
      var joined = Finding(
        .broken,
        servers.count == 1 ? .machine(servers[0].name, what: rule) : .api,
        what,
        evidence: victims.descriptions,
        remedies: victims[0].remediesElsewhere
      )
      joined.rule = rule
      all.removeAll(where: isVictim)
      all.insert(joined, at: index)
    }
    return all
  }
}

extension Finding {
  /// Its remedies, for a finding about another place.
  fileprivate var remediesElsewhere: [String] {
    remedies.filter { $0 != repair }.map {
      $0.replacing("on the host", with: "on \(host ?? "the host")")
    }
  }
}

extension [Finding] {
  /// A line for each kind of failure with its hosts, and the evidence of the first of each kind.
  fileprivate var descriptions: [String] {
    map(\.what).distinct.prefix(3).flatMap { what -> [String] in
      let same: [Finding] = filter { $0.what == what }
      let hosts: String = same.compactMap(\.host).brief
      return [(hosts.isEmpty ? "" : "\(hosts): ") + what] + (same.first?.evidence.prefix(2) ?? [])
    }
  }
}
