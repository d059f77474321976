// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Facts

/// The probe of packet filters, with fakes for iptables, nft, firewall-cmd and busctl.
@Suite(.needsRoot) struct FilterProbeTests {
  /// A host on which these tools print the given text.
  private static func facts(
    _ userland: Userland,
    rules: String = "-P INPUT ACCEPT",
    ipv6Rules: String = "-P INPUT ACCEPT",
    ruleset: String = "",
    bus: String = "",
    version: String? = nil
  ) async throws -> HostFacts {
    let sandbox = try await Sandbox(userland)
    func script(_ name: String, _ says: String, fails: Bool = false) throws {
      try sandbox.write(says + "\n", to: "/stub/\(name).says")
      let text = "#!/bin/sh\n\(fails ? "exit 1" : "cat /stub/\(name).says")\n"
      try sandbox.write(text, to: "/stub/\(name)", mode: 0o755)
    }
    try script("iptables", rules)
    try script("ip6tables", ipv6Rules)
    try script("nft", ruleset)
    try sandbox.write(Self.nft, to: "/stub/nft", mode: 0o755)
    try script("busctl", bus, fails: bus.isEmpty)
    if let version {
      try script("firewall-cmd", version)
      try sandbox.write("", to: "/stub/active/firewalld.service")
    }
    let result = try await sandbox.run(Probe.script())
    #expect(result.exitCode == 0 && result.error.isEmpty, "\(result.error)")
    return try Probe.parse(result.output).facts
  }

  /// Lists the tables or one of them; other commands fail, because listing everything is slow.
  private static let nft = #"""
    #!/bin/sh
    case $2 in
      tables) sed -n 's/^\(table .*\) {$/\1/p' /stub/nft.says ;;
      table | chain) sed -n "/^table $3 $4 {/,/^}/p" /stub/nft.says ;;
      *) exit 1 ;;
    esac
    """#

  @Test("the version and backend of firewalld", arguments: Userland.allCases)
  func firewalld(_ userland: Userland) async throws {
    let old = try await Self.facts(
      userland,
      rules: "-P INPUT ACCEPT\n-A INPUT -j INPUT_direct\n-A INPUT -j INPUT_ZONES",
      version: "0.6.3"
    )
    #expect(old.firewalld == FirewalldFacts(version: "0.6.3", usesIPTables: true))
    let new = try await Self.facts(userland, bus: "s \"1.3.4\"", version: "not asked")
    #expect(new.firewalld == FirewalldFacts(version: "1.3.4"))
    #expect(old.filtersInput && new.filtersInput)
    let none = try await Self.facts(userland)
    #expect(none.firewalld == nil && !none.filtersInput && none.filterChains == nil)
  }

  @Test(arguments: Userland.allCases, ["/stub/firewall-cmd", "/run/dbus/system_bus_socket"])
  func aFailingSystemctlHidesNoService(_ userland: Userland, _ sign: String) async throws {
    let sandbox = try await Sandbox(userland)
    for path in ["/stub/systemctl", sign] {
      try sandbox.write("#!/bin/sh\necho timed out >&2\nexit 1\n", to: path, mode: 0o755)
    }
    let result = try await sandbox.run(Probe.script())
    #expect(Int(result.exitCode) == Probe.silentSystemd && result.error.contains("timed out"))
  }

  @Test("filters for IPv6 alone", arguments: Userland.allCases)
  func ipv6(_ userland: Userland) async throws {
    let dropping =
      "table ip6 filter {\n chain INPUT {\n type filter hook input priority 0; policy drop;\n }\n}"
    for facts in [
      try await Self.facts(userland, ipv6Rules: "-P INPUT ACCEPT\n-A INPUT -j REJECT"),
      try await Self.facts(userland, ruleset: dropping),
    ] {
      #expect(facts.filtersIPv6Input == true && !facts.filtersInput && facts.filterChains == nil)
    }
    #expect(try await Self.facts(userland, rules: "-P INPUT DROP").filtersIPv6Input == nil)
  }

  private static let ruleset = """
    table ip filter {
    	chain INPUT {
    		type filter hook input priority filter; policy accept;
    	}
    }
    table inet firewalld {
    	chain filter_INPUT {
    		type filter hook input priority filter + 10; policy accept;
    		reject with icmpx admin-prohibited
    	}
    }
    table inet filter {
    	set open {
    		type inet_service
    		elements = { 22, 80 }
    	}
    	chain input {
    		type filter hook input priority filter; policy drop;
    		ct state established,related accept
    		iif "lo" accept
    		tcp dport { 22, 6443 } counter packets 5 bytes 300 accept
    	}
    	chain forward {
    		type filter hook forward priority filter; policy accept;
    		counter packets 7 bytes 10 log prefix "no * way " reject with icmp port-unreachable
    	}
    	chain output {
    		type filter hook output priority filter; policy drop;
    	}
    }
    table ip6 guard {
    	chain input {
    		type filter hook input priority filter; policy drop;
    	}
    }
    table ip other {
    	chain open {
    		type filter hook input priority 0; policy accept;
    		tcp dport 23 drop
    	}
    }
    """

  @Test("only chains that refuse traffic are reported", arguments: Userland.allCases)
  func chains(_ userland: Userland) async throws {
    let facts = try await Self.facts(userland, ruleset: Self.ruleset)
    let chains = try #require(facts.filterChains)
    #expect(chains.map(\.place) == ["inet filter input", "inet filter forward", "ip6 guard input"])
    #expect(chains.map(\.hook) == [.input, .forward, .input])
    #expect(
      chains[0].rules == [
        "ct state established,related accept", "iif \"lo\" accept",
        "tcp dport { 22, 6443 } accept",
      ]
    )
    #expect(
      chains[1].rules == ["log prefix \"no * way \" reject with icmp port-unreachable"]
    )
    #expect(!facts.filtersInput)
    let dropping = Self.ruleset.replacing(
      "priority filter; policy accept;\n\t}\n}\ntable inet firewalld",
      with: "priority filter; policy drop;\n\t}\n}\ntable inet firewalld"
    )
    #expect(try await Self.facts(userland, ruleset: dropping).filtersInput)
  }
}
