// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// Our rules beside kube-router's, with the real iptables and ipset.
@Suite(.needsRoot) struct KubeRouterTests {
  private var fixture = Fixture(KubernetesVersion(1, 34, 3))

  init() {
    fixture.cluster.network.cni = .flannel
    fixture.cluster.network.policy = .kubeRouter
    fixture.supplied = ["flannel", "flanneld", "kube-router"]
    fixture.facts.filtersInput = true
  }

  /// Makes rules like those of kube-router's sync.
  private static let sync = """
    mkdir /etc/alternatives
    for name in iptables iptables-save iptables-restore; do
      ln -s /usr/sbin/xtables-nft-multi /etc/alternatives/$name
    done
    ipset create KUBE-SRC-A hash:ip
    iptables -N KUBE-NWPLCY-A
    iptables -A KUBE-NWPLCY-A -m set --match-set KUBE-SRC-A src -j ACCEPT
    iptables -N KUBE-POD-FW-A
    iptables -A KUBE-POD-FW-A -j KUBE-NWPLCY-A
    for hook in INPUT FORWARD; do
      iptables -N KUBE-ROUTER-$hook
      iptables -A KUBE-ROUTER-$hook -j KUBE-POD-FW-A
      iptables -I $hook -m comment --comment 'kube-router netpol' -j KUBE-ROUTER-$hook
    done
    : >/stub/active/kube-router.service
    : >/stub/enabled/kube-router.service
    network=/usr/local/libexec/kubewright-network
    $network start
    """

  /// Runs `script` on alpha, after kube-router and the network script have started.
  private func run(_ script: String) async throws -> (lines: [String], calls: [String]) {
    let sandbox = try await Sandbox()
    for file in try fixture.resources("alpha").files where file.path.contains("/libexec/") {
      let text = String(decoding: file.bytes, as: UTF8.self)
      try sandbox.write(text, to: String(file.path.dropFirst("/usr".count)), mode: 0o755)
    }
    let result = try await sandbox.run("set -e\n\(Self.sync)\n\(script)\n")
    #expect(result.exitCode == 0, "\(result.error)")
    return (result.output.split(separator: "\n").map(String.init), sandbox.unitCalls())
  }

  @Test func aRepairStaysBehindKubeRouterAndGuardsAheadOfIt() async throws {
    let result = try await run(
      """
      iptables -D FORWARD -j KUBEWRIGHT-FORWARD
      $network mend >/dev/null
      iptables -t mangle -F KUBEWRIGHT-GUARD-INPUT
      $network mend >/dev/null
      { iptables -S INPUT; iptables -S FORWARD; } | sed -n 's/.* -j //p'
      iptables -t mangle -S | grep GUARD | sed -n 's/ -m ...//; s/ -j DROP//p' | sed 's/.*GUARD-//' | LC_ALL=C sort
      """
    )
    #expect(
      result.lines == [
        "KUBE-ROUTER-INPUT", "KUBEWRIGHT-INPUT", "KUBE-ROUTER-FORWARD", "KUBEWRIGHT-FORWARD",
        "FORWARD -s 10.244.0.0/16 ! -d 10.244.0.0/16 -p udp --dport 8472",
        "FORWARD -s 10.244.0.0/16 -d 10.0.0.11/32 -p tcp --dport 2379:2380",
        "FORWARD -s 10.244.0.0/16 -d 10.0.0.12/32 -p tcp --dport 2379:2380",
        "INPUT -s 10.244.0.0/16 -p tcp --dport 2379:2380",
        "INPUT -s 10.244.0.0/16 -p udp --dport 8472",
      ]
    )
    #expect(result.calls == [])
  }

  @Test(arguments: ["-D INPUT 1", "-F KUBE-ROUTER-FORWARD", "-I FORWARD -j KUBEWRIGHT-FORWARD"])
  func itRestartsIfItsRulesAreNotInForce(damage: String) async throws {
    let result = try await run("iptables \(damage)\n$network mend")
    #expect(result.lines == ["kube-router's rules for NetworkPolicy are not in force"])
    #expect(result.calls == ["try-restart kube-router.service"])
  }

  @Test func itsRemovalLeavesTheRulesOfOthers() async throws {
    let footprints = try fixture.resources("alpha").compactMap { item -> Footprint? in
      if case .footprint(let footprint) = item.resource { footprint } else { nil }
    }
    let own = try #require(footprints.first { $0.name == "kube-router" })
    let result = try await run(
      """
      ipset create inet6:KUBE-DST-A hash:ip family inet6
      ipset create KUBE-CLUSTER-IP hash:ip
      iptables -N KUBE-SERVICES
      \(Footprint.functions.joined(separator: "\n"))
      remove() {
      \(Footprint.removal(of: ManifestEntry(id: own.id, fields: own.manifestFields)))
      }
      state=/state
      mkdir -p /state/tmp
      rm /stub/*/kube-router.service
      remove && remove && $network mend || exit
      ipset list -n
      iptables-save | grep -o '^:KUBE[^ ]*' | LC_ALL=C sort
      """
    )
    #expect(
      result.lines == [
        "KUBE-CLUSTER-IP", ":KUBE-SERVICES", ":KUBEWRIGHT-FORWARD", ":KUBEWRIGHT-INPUT",
        ":KUBEWRIGHT-MASQ", ":KUBEWRIGHT-METADATA", ":KUBEWRIGHT-NODES", ":KUBEWRIGHT-PODS",
        ":KUBEWRIGHT-SOURCES",
      ]
    )
  }

  @Test mutating func itFiltersBothFamiliesOnWorkers() throws {
    fixture.haveBothFamilies()
    fixture.cluster.network.proxyMode = .ipvs
    let resources = try fixture.resources("gamma")
    let values = ["enable-ipv4", "enable-ipv6", "service-cluster-ip-range", "health-port"]
      .compactMap { resources.value(of: $0, of: "kube-router") }
    #expect(values == ["true", "true", "10.96.0.0/16,fd00:10:96::/112", "0"])
    #expect(try fixture.resources("beta").arguments(of: "kube-router") == [])
  }
}
