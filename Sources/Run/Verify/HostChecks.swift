// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

/// Compares what a node's host has with what its pods get.
struct HostChecks {
  let host: HostSpec
  let facts: HostFacts

  /// Returns only the checks that fail; test pods show what works.
  ///
  /// `corefile` is nil if the cluster has another DNS than CoreDNS.
  func failures(corefile: String?) -> [Check] {
    [ports, corefile.flatMap(names)].compactMap(\.self)
  }

  private var ports: Check? {
    ClosedPorts(facts).map { ports in
      Check(
        area: "pod",
        subject: "host ports on \(host.name)",
        passed: false,
        detail: TerminalText.escape("\(ports.what): \(ClosedPorts.why); \(ports.remedy)")
      )
    }
  }

  /// No test pod can find this: only the user knows the names that a private server has.
  private func names(_ corefile: String) -> Check? {
    // A switch may have a local cache that knows no other server.
    guard facts.setup?.resolvesNames == true, host.profile(by: facts) != .eos else { return nil }
    // The first block is for all names. `proxy` is the previous name of `forward`.
    let plugins = corefile.split(separator: "\n").prefix { $0 != "}" }
      .compactMap { $0.split(whereSeparator: \.isWhitespace).first }
    guard Set(plugins).isDisjoint(with: ["forward", "proxy", "import"]) else { return nil }
    return Check(
      area: "dns",
      subject: "pods find the names that \(host.name) finds",
      passed: false,
      detail: "CoreDNS has no upstream name server; set addons.dns.upstreams"
    )
  }
}
