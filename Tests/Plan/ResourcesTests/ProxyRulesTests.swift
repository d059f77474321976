// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// Rules of kube-proxy's previous mode.
@Suite(.needsRoot) struct ProxyRulesTests {
  /// What modes make, in a network namespace; a bridge stands for the dummy interface of ipvs.
  private static let rules = [
    "iptables": "iptables -t nat -N KUBE-NODEPORTS", "ipvs": "ip link add kube-ipvs0 type bridge",
    "nftables": ": >/stub/table",
  ]

  private func sandboxWithIptables() async throws -> Sandbox {
    let sandbox = try await Sandbox()
    for tool in ["iptables", "ip6tables"] {
      let script = try await Command.run("readlink", "-f", try Command.path(of: tool)).output
      try await Command.run("ln", "-s", String(script.dropLast()), sandbox.root + "/stub/" + tool)
    }
    try sandbox.write(
      "#!/bin/sh\n[ ! -e /stub/table ] || echo 'table ip kube-proxy'\n",
      to: "/stub/nft",
      mode: 0o755
    )
    return sandbox
  }

  @Test(
    arguments: [
      ("iptables", "iptables", false), ("ipvs", "ipvs", false), ("nftables", "none", false),
      ("ipvs", "iptables", true), ("iptables", "ipvs", true), ("nftables", "iptables", true),
      ("nftables", "nftables", false), ("iptables", "nftables", true), ("ipvs", "nftables", true),
    ],
    [false, true]
  )
  func `rules of another mode end right before kube-proxy starts`(
    _ change: (mode: String, previous: String, ends: Bool),
    _ fails: Bool
  ) async throws {
    let sandbox = try await sandboxWithIptables()
    let removal = "ip link delete kube-ipvs0; iptables -t nat -X KUBE-NODEPORTS; rm -f /stub/table"
    let cleanup = fails ? "exit 1" : removal
    try sandbox.write(
      "#!/bin/sh\necho \"kube-proxy $*\" >>/stub/log\n\(cleanup)\n",
      to: "/stub/kube-proxy",
      mode: 0o755
    )
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/kube-proxy.service")
    let unit = Unit(name: "kube-proxy.service", proxyMode: change.mode, reason: "services")
    let changes = try await sandbox.changes(for: [.unit(unit)])
    try sandbox.write(try sandbox.script(for: [.unit(unit)], changes), to: "/apply.sh")
    let result = try await sandbox.run("\(Self.rules[change.previous] ?? ":")\nsh /apply.sh\n")
    let calls = sandbox.unitCalls().filter {
      ["start", "stop", "kube-proxy"].contains($0.prefix { $0 != " " })
    }
    let ending = change.ends ? ["stop kube-proxy.service", "kube-proxy --cleanup"] : []
    #expect(calls == ending + ["start kube-proxy.service"], "\(Unexpected(result))")
    // kube-proxy runs in any case.
    let isLeft = change.ends && fails
    #expect(result.exitCode == (isLeft ? 1 : 0))
    #expect(Unexpected(result).description.contains("reboot the host") == isLeft)
  }

  @Test(arguments: [false, true])
  func `the chains that kube-proxy leaves go unless a rule uses them`(_ isUsed: Bool) async throws {
    let sandbox = try await sandboxWithIptables()
    try sandbox.write("iptables -t nat -X KUBE-NODEPORTS\n", to: "/stub/kube-proxy", mode: 0o755)
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/kube-proxy.service")
    let unit = Unit(name: "kube-proxy.service", proxyMode: "nftables", reason: "services")
    let changes = try await sandbox.changes(for: [.unit(unit)])
    try sandbox.write(try sandbox.script(for: [.unit(unit)], changes), to: "/apply.sh")
    let result = try await sandbox.run(
      """
      for chain in NODEPORTS PROXY-CANARY MARK-MASQ; do iptables -t nat -N KUBE-$chain; done
      iptables -t nat -A KUBE-MARK-MASQ -j RETURN
      \(isUsed ? "iptables -t nat -A OUTPUT -j KUBE-MARK-MASQ" : ":")
      sh /apply.sh >&2 && iptables -t nat -S | sed -n '/^-. KUBE/p'

      """
    )
    let used = "-N KUBE-MARK-MASQ\n-A KUBE-MARK-MASQ -j RETURN\n"
    #expect(result.exitCode == 0 && result.output == (isUsed ? used : ""), "\(Unexpected(result))")
  }

  /// Without `nft`, the rules of that mode would stay, and send connections to pods that are gone.
  @Test(arguments: ["nftables", "ipset"])
  func `the package of the previous mode leaves after kube-proxy has started`(_ name: String) {
    let unit = Unit(name: "kube-proxy.service", proxyMode: "iptables", reason: "services")
    let package = ResourceID(kind: "package", name: name)
    let file = ResourceID(kind: "file", name: "/etc/unused")
    let changes = HostScript.changes(
      desired: [.unit(unit)],
      observed: [:],
      manifest: [file, package].map { ManifestEntry(id: $0, fields: []) }
    )
    #expect(changes.map(\.id) == [file, unit.id, package])
  }

  /// In the mode nftables, only other software can have set it.
  @Test(arguments: [("iptables", "0\n"), ("nftables", "1\n")])
  func `a restart takes back route_localnet`(_ previous: String, _ value: String) async throws {
    let sandbox = try await sandboxWithIptables()
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/kube-proxy.service")
    let unit = Unit(name: "kube-proxy.service", proxyMode: previous, reason: "services")
    let restart = Change(id: unit.id, action: .restart, summary: "", reason: "")
    try sandbox.write(try sandbox.script(for: [.unit(unit)], [restart]), to: "/apply.sh")
    let file = "/proc/sys/net/ipv4/conf/all/route_localnet"
    let result = try await sandbox.run(
      "echo 1 >\(file)\n\(Self.rules[previous] ?? ":")\nsh /apply.sh >&2 && cat \(file)\n"
    )
    #expect(result.output == value, "\(Unexpected(result))")
  }

  /// After a reset, the kernel would still forward what comes to node ports.
  @Test(arguments: ["ipvs", "iptables", "none"])
  func `the rules leave with kube-proxy`(_ mode: String) async throws {
    let sandbox = try await sandboxWithIptables()
    try sandbox.write(
      "#!/bin/sh\necho \"kube-proxy $*\" >>/stub/log\n",
      to: "/stub/kube-proxy",
      mode: 0o755
    )
    try sandbox.write("[Service]\n", to: "/etc/systemd/system/kube-proxy.service")
    let id = ResourceID(kind: "unit", name: "kube-proxy.service")
    let script = HostScript.reset(
      cluster: "demo",
      manifest: [ManifestEntry(id: id, fields: ["@prior=-"])]
    )
    try sandbox.write(script, to: "/reset.sh")
    let result = try await sandbox.run("\(Self.rules[mode] ?? ":")\nsh /reset.sh\n")
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    let calls = sandbox.unitCalls()
    #expect(calls.contains("stop kube-proxy.service"))
    #expect(calls.contains("kube-proxy --cleanup") == (mode != "none"))
  }
}
