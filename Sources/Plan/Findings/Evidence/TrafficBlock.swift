// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Another program's firewall rule, routing rule or route that blocks cluster traffic.
struct TrafficBlock: Sendable, Equatable {
  let what: String
  /// The command that removes it.
  let command: String

  /// The ports of DNS, the API and its Service, etcd, the kubelet, and the tunnels between nodes.
  private static let ports: [Int] = [53, 443, 2379, 2380, 4789, 8472, 10250, 51820]

  /// Parses the untrusted output lines of the `network_state` script, split into words.
  static func all(in lines: [[String]], of cluster: ClusterSpec, subnets: [CIDR]) -> [Self] {
    // These words end up in a suggested root command, so lines with any other character are
    // dropped.
    let plain: [[String]] = lines.filter { words in
      words.allSatisfy {
        $0.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || "./:,!_-".contains($0) }
      }
    }
    func rows(_ kind: String) -> [[String]] {
      plain.filter { $0.first == kind }.map { Array($0.dropFirst()) }
    }
    let nodes: [CIDR] = cluster.hosts.flatMap(\.nodeIPs.all).map { CIDR(only: $0) }
    let used: [CIDR] = nodes + cluster.network.podCIDRs.all + cluster.network.serviceCIDRs.all
    // With another pod network, its own routes and rules would look like traffic blocks.
    let routed: [CIDR] = cluster.manages(.podNetwork) ? subnets : []
    let diverted: [IPAddress] = rows("diverted").compactMap { $0.first.flatMap(IPAddress.init) }
      .filter { address in
        (nodes + routed + cluster.network.serviceCIDRs.all).contains { $0.contains(address) }
      }
    let silent: [String] = rows("silent").compactMap(\.first)
    let found: [Self?] =
      rows("filter").map { filter($0, used, ports + [cluster.controlPlane.port]) }
      + rows("rule").map { rule($0, diverted) }
      + rows("route").map { route($0, diverted, routed, nodes, silent) }
    return found.compactMap(\.self).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
  }

  private static func network(_ word: String) -> CIDR? {
    CIDR(word) ?? IPAddress(word).map { CIDR(only: $0) }
  }

  /// Parses an iptables rule: `BINARY TABLE CHAIN MATCH...`.
  ///
  /// A rule that names no network and no port is ignored, because it is a firewall's final
  /// catch-all.
  private static func filter(_ words: [String], _ used: [CIDR], _ ports: [Int]) -> Self? {
    guard words.count > 3, ["iptables", "ip6tables"].contains(words[0]) else { return nil }
    func values(_ options: [String]) -> [String] {
      words.indices.dropFirst().dropLast().filter {
        options.contains(words[$0]) && words[$0 - 1] != "!"
      }.map { words[$0 + 1] }
    }
    let networks: [CIDR] = values(["-s", "-d"]).compactMap(network)
    let named: [Int] = values(["--dport", "--dports", "--ports"])
      .flatMap { $0.split(separator: ",") }.compactMap { Int($0) }
    // Rules that match an incoming interface or a negated source are meant for outside traffic.
    let isBorder: Bool =
      words.contains("-i") || zip(words, words.dropFirst()).contains { $0 == "!" && $1 == "-s" }
    guard !isBorder, !networks.isEmpty || !named.isEmpty,
      networks.allSatisfy({ network in used.contains { $0.overlaps(network) } }),
      named.isEmpty || named.contains(where: ports.contains)
    else { return nil }
    let rule: String = words.dropFirst(2).joined(separator: " ")
    return Self(
      what: "a rule in the table \(words[1]) has dropped packets: \(rule)",
      command: "\(words[0]) -w -t \(words[1]) -D \(rule)"
    )
  }

  /// Parses a routing rule: `FAMILY PRIORITY: SELECTOR... ACTION`.
  private static func rule(_ words: [String], _ diverted: [IPAddress]) -> Self? {
    guard words.count > 2, ["-4", "-6"].contains(words[0]), let priority = Int(words[1].dropLast()),
      !words.contains("main"), !words.contains("local"), priority < 32766,
      !words.contains("fwmark") || words.contains("not"),
      // The route lookups named no source or interface, so rules that match on those cannot explain
      // them.
      words.drop(while: { $0 != "from" }).dropFirst().first == "all", !words.contains("iif"),
      !words.contains("oif")
    else { return nil }
    let target: CIDR? = words.drop { $0 != "to" }.dropFirst().first.flatMap(network)
    let family: IPAddress.Family = words[0] == "-6" ? .ipv6 : .ipv4
    guard diverted.contains(where: { $0.family == family && target?.contains($0) != false }) else {
      return nil
    }
    return Self(
      what:
        "a routing rule overrides the main table: \(words.dropFirst().joined(separator: " "))",
      command: "ip \(words[0]) rule del pref \(priority)"
    )
  }

  /// Parses a line of `ip route` output.
  private static func route(
    _ words: [String],
    _ diverted: [IPAddress],
    _ subnets: [CIDR],
    _ nodes: [CIDR],
    _ silent: [String]
  ) -> Self? {
    let discards: Bool = ["blackhole", "unreachable", "prohibit"].contains(words.first ?? "")
    let head: [String] = Array(words.prefix(discards ? 2 : 1))
    guard let target = head.last.flatMap(network) else { return nil }
    let gateway: String? = words.drop { $0 != "via" }.dropFirst().first
    // The cluster's own routes cover whole pod subnets, and their gateways are nodes, which may be
    // down. So suspect only narrower routes, and unresponsive gateways that are not nodes.
    let splitsSubnet: Bool = subnets.contains {
      $0.contains(target.base) && $0.prefix < target.prefix
    }
    let endsNowhere: Bool =
      gateway.map { silent.contains($0) && network($0).map(nodes.contains) == false } == true
    guard splitsSubnet || endsNowhere || discards && diverted.contains(where: target.contains)
    else {
      return nil
    }
    return Self(
      what: "a route diverts the traffic: \(words.joined(separator: " "))",
      command: "ip route del "
        + (head + (gateway.map { ["via", $0] } ?? [])).joined(separator: " ")
    )
  }
}
