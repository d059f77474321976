// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A firewall rule, independent of iptables and firewalld.
struct FilterRule {
  enum Verdict: String {
    case accept = "ACCEPT"
    case drop = "DROP"
    case masquerade = "MASQUERADE"
    /// Skips the rest of the chain.
    case leave = "RETURN"
    /// Jumps to the chain that accepts traffic from node addresses; never used in firewalld rules.
    case acceptNodes = "KUBEWRIGHT-NODES"
  }

  /// The original destination of a connection that kube-proxy has redirected.
  enum Redirection {
    case any
    case to(CIDR)
    case at(ClosedRange<Int>)
  }

  var source: CIDR?
  /// The incoming interface; never set in rich rules.
  var interface: String?
  /// The outgoing interface; never set in rich rules.
  var exit: String?
  var destination: CIDR?
  /// The destinations that the rule excludes; never set in rich rules.
  var spared: CIDR?
  var port: OpenPort?
  /// Whether the rule matches keepalived's VRRP packets, which have no port.
  var isVRRP = false
  /// Whether the rule matches replies to the host's own connections; never set in rich rules.
  var isReply: Bool = false
  /// Whether the rule matches the later packets of all connections; never set in rich rules.
  var isFollowUp: Bool = false
  /// The original destination to match; never set in rich rules.
  var redirection: Redirection?
  var verdict: Verdict

  /// The port that the rule opens, if it does.
  var opened: OpenPort? { verdict == .accept ? port : nil }

  /// The rule for iptables, without the name of the chain.
  var iptables: String { (matches + ["-j \(verdict.rawValue)"]).joined(separator: " ") }

  /// The iptables rule with a comment that marks it as Kubewright's.
  var marked: String {
    (matches + ["-m comment --comment \(NetworkScript.mark)", "-j \(verdict.rawValue)"])
      .joined(separator: " ")
  }

  private var matches: [String] {
    var words: [String] = []
    if let source { words.append("-s \(source)") }
    if let interface { words.append("-i \(interface)") }
    if let name = self.exit { words.append("-o \(name)") }
    if let destination { words.append("-d \(destination)") }
    if let spared { words.append("! -d \(spared)") }
    if let port { words.append("-p \(port.transport) --dport \(port.range(":"))") }
    if isVRRP { words.append("-p 112") }
    if isReply { words.append("-m conntrack --ctstate ESTABLISHED --ctdir REPLY") }
    if isFollowUp { words.append("-m conntrack --ctstate RELATED,ESTABLISHED") }
    switch redirection {
    case .any?: words.append("-m conntrack --ctstate DNAT")
    case .to(let network): words.append("-m conntrack --ctstate DNAT --ctorigdst \(network)")
    case .at(let ports):
      words.append(
        "-m conntrack --ctstate DNAT --ctorigdstport \(ports.lowerBound):\(ports.upperBound)"
      )
    case nil: break
    }
    return words
  }

  /// Returns the rule as a rich rule for a firewalld policy.
  ///
  /// Traffic to `exempt` is not masqueraded.
  func rich(exempt: CIDR?) -> String {
    var parts: [String] = []
    if let source { parts.append("<source address=\"\(source)\"/>") }
    if let destination {
      parts.append("<destination address=\"\(destination)\"/>")
    } else if verdict == .masquerade, let exempt {
      parts.append("<destination address=\"\(exempt)\" invert=\"True\"/>")
    }
    if let port {
      parts.append("<port port=\"\(port.range())\" protocol=\"\(port.transport)\"/>")
    }
    if isVRRP { parts.append("<protocol value=\"112\"/>") }
    parts.append("<\(verdict.rawValue.lowercased())/>")
    let family = (source ?? destination)?.family == .ipv6 ? "ipv6" : "ipv4"
    return "  <rule family=\"\(family)\">\(parts.joined())</rule>\n"
  }
}

/// A chain with our rules, and the chain that jumps to it.
struct FilterTable {
  var table: String
  var parent: String
  var chain: String
  var rules: [FilterRule]
}
