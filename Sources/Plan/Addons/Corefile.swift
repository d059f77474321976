// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The configuration of CoreDNS.
enum Corefile {
  /// Returns the text of the Corefile.
  ///
  /// Without `hasNameServers`, it forwards queries only to name servers of the spec: CoreDNS does
  /// not start if /etc/resolv.conf has none.
  static func text(_ cluster: ClusterSpec, hasNameServers: Bool) -> String {
    let dns = cluster.addons.dns
    let forwards = hasNameServers || !dns.upstreams.isEmpty
    let cache = "cache \(DNSSpec.cacheSeconds)"
    let own = block(
      ".:53",
      [
        "errors",
        // The pod still answers queries that kube-proxy sends to it while it stops.
        "health {\n    lameduck 5s\n}",
        "ready",
        "kubernetes \(cluster.network.dnsDomain) in-addr.arpa ip6.arpa {\n    pods insecure\n"
          + "    fallthrough in-addr.arpa ip6.arpa\n    ttl 30\n}",
      ]
        + [dns.plugins].compactMap { $0 }
        + ["prometheus :9153"] + (forwards ? [forward(to: dns.upstreams), "loop"] : [])
        + [cache, "reload", "loadbalance"]
    )
    let stubs = dns.stubDomains.map {
      block("\($0.domain):53", ["errors", cache, forward(to: $0.servers)])
    }
    return ([own] + stubs + [dns.serverBlocks].compactMap { $0.map(trimmed) })
      .joined(separator: "\n") + "\n"
  }

  private static func forward(to servers: [DNSServer]) -> String {
    "forward . "
      + (servers.isEmpty
        ? "/etc/resolv.conf" : servers.map(\.description).joined(separator: " "))
  }

  private static func block(_ zone: String, _ plugins: [String]) -> String {
    "\(zone) {\n" + plugins.map { trimmed($0).indented(by: 4) }.joined(separator: "\n") + "\n}"
  }

  private static func trimmed(_ text: String) -> String {
    var text = text[...]
    while text.last?.isWhitespace == true { text.removeLast() }
    while text.first?.isNewline == true { text.removeFirst() }
    return String(text)
  }
}
