// SPDX-License-Identifier: Apache-2.0

package import Values

/// A user-defined nftables base chain that accepts only some traffic.
///
/// A packet must traverse all base chains of a hook, so only a rule in this chain can open a port.
package struct FilterChain: Sendable, Hashable, Codable {
  package enum Hook: String, Sendable, Codable {
    case input
    case forward
  }

  /// `inet`, `ip` or `ip6`.
  package var family: String = "inet"
  package var table: String = "filter"
  package var name: String
  package var hook: Hook
  /// The rules in nft's syntax, without counters.
  package var rules: [String] = []

  /// The chain's name for nft, such as `inet filter input`.
  package var place: String { "\(family) \(table) \(name)" }

  /// Returns whether packets of an IP family traverse this chain.
  package func filters(_ family: IPAddress.Family) -> Bool {
    self.family != (family == .ipv4 ? "ip6" : "ip")
  }

  /// Whether the last rule drops or rejects all traffic, so that a rule after it has no effect.
  package var endsByRule: Bool { rules.last.map(Self.refusesAll) ?? false }

  /// Returns whether a rule is `drop` or `reject with …`, possibly after a log statement.
  static func refusesAll(_ rule: String) -> Bool {
    var words = rule.split(separator: " ")[...]
    if words.first == "log" {
      // The log prefix may have spaces.
      guard let verdict = words.lastIndex(where: { $0 == "drop" || $0 == "reject" }) else {
        return false
      }
      words = words[verdict...]
    }
    return words.elementsEqual(["drop"]) || words.first == "reject"
  }

  // MARK: Traffic that may be accepted

  /// Returns whether a rule may accept these ports: a rule that names them, names no ports, or
  /// jumps to another chain.
  package func mayAccept(
    ports: ClosedRange<Int>,
    isUDP: Bool,
    family: IPAddress.Family = .ipv4
  ) -> Bool {
    rules.contains { rule in
      let words = Self.words(rule)
      guard Self.mayAccept(words) else { return false }
      guard let place = words.firstIndex(of: "dport") else { return Self.isWide(words, family) }
      let kind = place > 0 ? words[place - 1] : ""
      guard kind == "th" || kind == (isUDP ? "udp" : "tcp") else { return false }
      let named = Self.ports(words[(place + 1)...])
      return named.map {
        $0.contains { $0.contains(ports.lowerBound) && $0.contains(ports.upperBound) }
      }
        ?? true
    }
  }

  /// Returns whether a rule may accept VRRP, the IP protocol 112.
  package func mayAcceptVRRP(_ family: IPAddress.Family) -> Bool {
    rules.map(Self.words).contains { words in
      let isNamed = words.contains("vrrp") || words.contains("112") && !words.contains("dport")
      return Self.mayAccept(words) && (isNamed || Self.isWide(words, family))
    }
  }

  /// Returns whether a rule may accept forwarded traffic of a network.
  ///
  /// `direction` is `saddr` or `daddr`.
  package func mayForward(_ network: CIDR, _ direction: String) -> Bool {
    rules.contains { rule in
      let words = Self.words(rule)
      guard Self.mayAccept(words), Self.isWide(words, network.family) else { return false }
      let named = ["saddr", "daddr"].filter(words.contains)
      if named.isEmpty { return true }
      return named == [direction]
        && (words.contains(network.description) || words.contains { $0.hasPrefix("@") })
    }
  }

  private static func mayAccept(_ words: [String]) -> Bool {
    ["accept", "jump", "goto", "vmap"].contains(where: words.contains)
  }

  /// Words that limit a rule to traffic that does not matter to a cluster.
  private static let narrow: Set = [
    "ct", "icmp", "icmpv6", "ip6", "ipv6-icmp", "igmp", "lo", "sport", "dport", "vrrp", "esp", "ah",
  ]

  private static func isWide(_ words: [String], _ family: IPAddress.Family) -> Bool {
    let other: Set = ["ip", "ip6"]
    return (family == .ipv4 ? narrow : narrow.symmetricDifference(other)).isDisjoint(with: words)
  }

  /// Splits a rule into words, without the punctuation of sets and strings.
  private static func words(_ rule: String) -> [String] {
    rule.split { " ,{}\"".contains($0) }.map(String.init)
  }

  /// Returns the ports and ranges in a rule, or nil if it refers to a named set.
  private static func ports(_ words: ArraySlice<String>) -> [ClosedRange<Int>]? {
    var ports: [ClosedRange<Int>] = []
    for word in words {
      if word.hasPrefix("@") || word == "!=" || word == "vmap" { return nil }
      let ends = word.split(separator: "-").map { Int($0) }
      guard let first = ends.first ?? nil, let last = ends.last ?? nil, first <= last else {
        continue
      }
      ports.append(first...last)
    }
    return ports
  }
}
