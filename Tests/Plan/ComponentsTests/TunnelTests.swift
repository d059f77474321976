// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// The tunnels of a worker without a firewall, with the real iptables and routes.
@Suite struct TunnelTests {
  private var fixture = Fixture(Minor(1, 34))
  private static let drop = "\n-A KUBEWRIGHT-INPUT -p udp --dport 8472 -j DROP\n"

  init() {
    fixture.cluster.network.cni = .flannel
    fixture.supplied = ["flannel", "flanneld"]
  }

  private func script() throws -> String {
    try fixture.resources("gamma").text(PodRoutes.scriptPath)
  }

  /// Returns the words that `commands` print on gamma, which has both IP families.
  private mutating func run(_ commands: String) async throws -> String {
    fixture.haveBothFamilies()
    let sandbox = try await Sandbox()
    try sandbox.write(try script(), to: "/network", mode: 0o755)
    try sandbox.write("10.0.0.13/32\nfd00:1::/64\n", to: "/local/libexec/kubewright-nodes")
    let result = try await sandbox.run(
      """
      set -e
      mkdir /etc/alternatives
      for name in tables tables-restore 6tables 6tables-restore; do
        ln -s /usr/sbin/xtables-nft-multi /etc/alternatives/ip$name
      done
      ip link add out type veth peer name flannel-wg
      for name in lo out flannel-wg; do ip link set $name up; done
      ip addr add 10.0.0.13/24 dev out
      ip addr add fd00:1::3/64 dev out nodad
      ip -4 route add default dev out
      ip -6 route add default dev out
      \(commands)

      """
    )
    #expect(result.exitCode == 0, "\(result.error)")
    return result.output.split(separator: "\n").joined(separator: " ")
  }

  @Test(
    .needsRoot,
    arguments: [("10.244.0.0/16", "10.244.9.9"), ("fd00:10:244::/48", "fd00:10:244:9::9")]
  )
  mutating func packetsForPodsLeaveOnlyThroughWireGuard(pods: String, pod: String) async throws {
    fixture.cluster.network.flannelBackend = .wireguard
    let output = try await run(
      """
      send() { if bash -c 'echo >/dev/udp/\(pod)/9'; then echo "$1:sent"; else echo "$1:kept"; fi; }
      /network start; /network start; /network check
      ip route add \(pods) dev flannel-wg; send tunnel
      ip route del \(pods) dev flannel-wg; send down
      ip route del unreachable \(pods); send filter
      /network mend >&2
      iptables -t mangle -F; ip6tables -t mangle -F; send route
      /network mend >&2
      /network stop; send stopped
      """
    )
    #expect(output == "tunnel:sent down:kept filter:kept route:kept stopped:sent")
  }

  @Test(.needsRoot, arguments: [("iptables", "10.244.0.0/16"), ("ip6tables", "fd00:10:244::/48")])
  mutating func podsReachNoTunnelOfAnotherNode(tool: String, pods: String) async throws {
    let first = try await run("/network start; /network check; \(tool) -S KUBEWRIGHT-FORWARD 1")
    #expect(first.hasSuffix("-s \(pods) ! -d \(pods) -p udp -m udp --dport 8472 -j DROP"))
  }

  @Test(.needsRoot) mutating func theHostAdmitsPeersThatItsListLacks() async throws {
    let output = try await run(
      """
      ip link add flannel.1 type vxlan id 1 dstport 8472 nolearning
      /network start
      for verb in add del; do
        bridge fdb $verb 02:00:00:00:00:01 dev flannel.1 dst 10.0.0.77 self permanent
        /network mend; /network check
        iptables -S KUBEWRIGHT-NODES | grep -cF 10.0.0.77/32 || :
      done
      """
    )
    #expect(output == "1 0")
  }

  @Test(.needsRoot) mutating func aLeavingHostAdmitsANewNode() async throws {
    var next = fixture
    next.cluster.hosts.append(Fixture.host("delta", 14, [.worker]))
    next.haveBothFamilies()
    let update: String = NodeLists.script(from: try next.resources("alpha"))
    let output = try await run(
      """
      look() { iptables -S KUBEWRIGHT-NODES | grep -cF 10.0.0.14/32 || :; }
      systemctl() { /network start; }
      /network start; look
      \(update)
      look
      """
    )
    #expect(output == "0 1")
  }

  @Test(arguments: [(CNIType.flannel, "flanneld.service kubelet"), (.cilium, "kubelet")])
  mutating func theRuleComesBeforeTheTunnel(cni: CNIType, units: String) throws {
    fixture.cluster.network.cni = cni
    #expect(try script().contains(Self.drop))
    let first = try fixture.resources("gamma").filter { $0.stage == .prepare }
    let unit = first.text("/etc/systemd/system/\(PodRoutes.unit)")
    #expect(unit.contains("\nBefore=\(units).service\n"))
  }

  @Test mutating func aPreviousTunnelStaysClosedWhileItListens() throws {
    fixture.cluster.network.flannelBackend = .hostGateway
    #expect(try !script().contains(Self.drop))
    fixture.facts.guardedPorts = [8472]
    #expect(try script().contains(Self.drop))
  }

  @Test mutating func onlyNewLimitsAreNamed() throws {
    let previous = try script()
    fixture.cluster.network.clusterPorts = [ClusterPort(9100...9100)]
    let host = try #require(fixture.cluster.hosts.first { $0.name == "gamma" })
    let ports: [String] = fixture.cluster.newlyClosedPorts(of: host, after: previous).map {
      $0.range()
    }
    #expect(ports == ["9100"])
  }
}
