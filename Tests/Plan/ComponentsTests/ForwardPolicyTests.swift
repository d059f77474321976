// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// The network script of a worker whose pod network is the user's, with the real iptables in a network
/// namespace of its own.
@Suite(.needsRoot) struct ForwardPolicyTests {
  @Test(
    "without the pod firewall, all that is forwarded passes, and stopping puts back what was",
    arguments: [
      ("DROP", "ACCEPT"), ("ACCEPT", "DROP"),
    ]
  )
  func policy(_ before: String, _ changed: String) async throws {
    var fixture = Fixture()
    fixture.cluster.network.cni = .none
    fixture.cluster.network.hasPodFirewall = false
    let script = try fixture.resources("gamma").text("/usr/local/libexec/kubewright-network")
    let sandbox = try await Sandbox()
    try sandbox.write(script, to: "/network", mode: 0o755)
    let result = try await sandbox.run(
      """
      set -e
      PATH=$PATH:/usr/sbin
      mkdir /etc/alternatives
      ln -s /usr/sbin/iptables-nft /etc/alternatives/iptables
      ln -s /usr/sbin/iptables-nft-restore /etc/alternatives/iptables-restore
      ip link set lo up
      ip addr add 10.0.0.13/32 dev lo
      look() { iptables -w -S FORWARD; }
      iptables -P FORWARD \(before)
      sh /network start; look
      sh /network start; look
      sh /network stop; look
      # Docker changes it behind us; a reload of the unit mends that.
      sh /network start
      iptables -P FORWARD DROP
      sh /network start; look
      iptables -P FORWARD \(changed)
      sh /network stop; look
      ls /run

      """
    )
    #expect(result.exitCode == 0, "\(result.error)")
    let policies = result.output.split(separator: "\n").map(String.init).filter {
      $0.hasPrefix("-P")
    }
    let accepts = "-P FORWARD ACCEPT"
    #expect(
      policies == [accepts, accepts, "-P FORWARD \(before)", accepts, "-P FORWARD DROP"]
    )
    #expect(!result.output.contains("kubewright"))
  }

  @Test("only nodes reach flannel's port")
  func flannel() async throws {
    var fixture = Fixture()
    fixture.cluster.network.cni = .flannel
    fixture.supplied = ["flannel", "flanneld"]
    fixture.facts.filtersInput = true
    fixture.otherNodes = try (UInt32(0)..<1000).map { index in
      OtherNode(
        name: "node-\(index)",
        address: PerFamily(IPAddress(raw: 0x0A01_0000 + index)),
        podSubnet: PerFamily(try #require(CIDR("10.244.0.0/24")))
      )
    }
    let resources = try fixture.resources("gamma")
    let script = resources.text("/usr/local/libexec/kubewright-network")
    #expect(!script.contains("10.1.0."), "the script grows with the number of nodes")
    let sandbox = try await Sandbox()
    try sandbox.write(script, to: "/network", mode: 0o755)
    try sandbox.write(
      resources.text("/usr/local/libexec/kubewright-nodes"),
      to: "/local/libexec/kubewright-nodes"
    )
    let result = try await sandbox.run(
      """
      \(Self.iptables)
      sh /network start && sh /network check; echo "$?"
      iptables -S KUBEWRIGHT-NODES | grep -c -e '-s 10.*ACCEPT'
      iptables -S KUBEWRIGHT-INPUT | sed -n 's/.*8472 -j //p'

      """
    )
    #expect(
      result.output == "0\n1003\nKUBEWRIGHT-NODES\nDROP\n",
      "\(result.error)"
    )
  }

  @Test func firewallsOpenThePortsThatWireGuardUses() throws {
    var fixture = Fixture()
    fixture.cluster.network = NetworkSpec(cni: .flannel, flannelBackend: .wireguard)
    fixture.haveBothFamilies()
    fixture.supplied = ["flannel", "flanneld"]
    fixture.facts.filtersInput = true
    let resources = try fixture.resources("gamma")
    let script = resources.text("/usr/local/libexec/kubewright-network")
    for (key, port) in [("ListenPort", 51830), ("ListenPortV6", 51831)] {
      #expect(resources.text("/etc/kube-flannel/net-conf.json").contains("\"\(key)\": \(port)"))
      #expect(script.contains("-p udp --dport \(port) -j ACCEPT"))
    }
    #expect(!script.contains("8472"))
  }

  @Test("what somebody took away is said, and made again")
  func check() async throws {
    let sandbox = try await Self.sandbox()
    let result = try await sandbox.run(
      """
      \(Self.iptables)
      ip link set lo up
      ip link add near type bridge
      ip link set near up
      ip addr add 10.0.0.13/24 dev near
      look() { sh /network check; echo "$?"; }
      sh /network start; look
      iptables -D KUBEWRIGHT-FORWARD 1; look
      sh /network start; look
      iptables -F FORWARD; look
      sh /network start; look
      ip route flush proto 157; look
      sh /network start; look
      sh /network stop; look

      """
    )
    let chain = "KUBEWRIGHT-FORWARD"
    let said = result.output.split(separator: "\n").map(String.init)
    #expect(said.count == 12, "\(result.output) \(result.error)")
    guard said.count == 12 else { return }
    #expect(said[0] == "0" && said[3] == "0" && said[6] == "0" && said[9] == "0")
    #expect(said[1].hasPrefix("\(chain) lacks ") && said[1].hasSuffix("-j DROP") && said[2] == "1")
    #expect(said[4] == "FORWARD lacks -j \(chain)" && said[5] == "1")
    #expect(said[7].hasPrefix("no route to ") && said[8] == "1")
    #expect(said[10].hasPrefix("KUBEWRIGHT-NODES differs") && said[11] == "1")
  }

  private static let iptables = """
    PATH=$PATH:/usr/sbin
    mkdir /etc/alternatives
    for name in iptables iptables-restore; do
      ln -s /usr/sbin/xtables-nft-multi /etc/alternatives/$name
    done
    """

  private static let routes = "/pod-routes"

  /// A host with the network script of `gamma`.
  private static func sandbox() async throws -> Sandbox {
    let resources = try Fixture().resources("gamma")
    let sandbox = try await Sandbox()
    let list = "/usr/local/libexec/kubewright-pod-routes"
    let script = resources.text("/usr/local/libexec/kubewright-network")
    try sandbox.write(script.replacing(list, with: routes), to: "/network", mode: 0o755)
    try sandbox.write(resources.text(list), to: routes)
    let nodes = "/local/libexec/kubewright-nodes"
    try sandbox.write(resources.text("/usr\(nodes)"), to: nodes)
    return sandbox
  }

  @Test func routesOfOthersStay() async throws {
    let sandbox = try await Self.sandbox()
    let list = (1...3).map { "10.244.\($0).0/24 10.0.0.2\($0)\n" }
    try sandbox.write(list.joined(), to: Self.routes)
    let result = try await sandbox.run(
      """
      \(Self.iptables)
      ip link add near type bridge
      ip link set near up
      ip addr add 10.0.0.13/24 dev near
      ip route add 10.244.1.0/24 via 10.0.0.1
      ip route add 10.244.2.0/24 via 10.0.0.1 metric 100
      ip route add 10.244.3.0/24 via 10.0.0.99 proto 157
      look() { sh /network "$1"; echo "$1 $?"; ip route show | sed 's, *$,,; /^10.0.0.0/d'; }
      look start
      ip route del 10.96.0.0/16
      sh /network check
      look stop

      """
    )
    let others = """
      10.244.1.0/24 via 10.0.0.1 dev near
      10.244.2.0/24 via 10.0.0.1 dev near metric 100
      """
    #expect(
      result.output == """
        start 0
        10.96.0.0/16 dev near proto 157 scope link
        \(others)
        10.244.3.0/24 via 10.0.0.23 dev near proto 157
        no route to 10.96.0.0/16
        stop 0
        \(others)

        """,
      "\(result.error)"
    )
  }

  @Test func kubeProxyRestartsOnlyIfItsRulesWereFlushed() async throws {
    let sandbox = try await Self.sandbox()
    let result = try await sandbox.run(
      """
      \(Self.iptables)
      ip addr add 10.0.0.13/32 dev lo
      sh /network start
      : >/stub/active/kube-proxy.service
      iptables -t nat -N KUBE-SERVICES
      iptables -t nat -A OUTPUT -j KUBE-SERVICES
      iptables -F; sh /network mend; echo filter >>/stub/log
      iptables -t nat -F; sh /network mend

      """
    )
    #expect(sandbox.unitCalls() == ["filter", "try-restart kube-proxy.service"], "\(result.error)")
  }

  /// Another router knows the way to nodes that are no neighbours.
  @Test func nodesThatAreNeighboursGetRoutes() async throws {
    let sandbox = try await Self.sandbox()
    let many = (0..<2000).map {
      "10.\(64 + $0 / 256).\($0 % 256).0/24 10.0.\(1 + $0 / 250).\($0 % 250)\n"
    }
    try sandbox.write(
      """
      10.244.1.0/24 10.0.0.13
      10.244.2.0/24 10.0.0.14
      10.244.3.0/24 192.0.2.1
      10.244.4.0/24 10.0.0.15

      """,
      to: Self.routes
    )
    try sandbox.write(many.joined(), to: "/many")
    let result = try await sandbox.run(
      """
      \(Self.iptables)
      ip link set lo up
      ip link add near type bridge
      ip link set near up
      ip addr add 10.0.0.13/16 dev near
      ip route add default via 10.0.0.1
      ip route add 10.244.9.0/24 via 10.0.0.14 proto 157
      script() { sh /network "$1"; }
      script start; echo "start $?"
      script check; echo "check $?"
      ip route show | sed -n 's, $,,; /^10.244/p'
      cp /many \(Self.routes)
      script check; echo "check $?"
      script start; echo "start $?"
      rm \(Self.routes)
      script start 2>/dev/null; echo "start $?"
      ip route show proto 157 | wc -l

      """
    )
    #expect(
      result.output == """
        start 0
        check 0
        10.244.2.0/24 via 10.0.0.14 dev near proto 157
        10.244.4.0/24 via 10.0.0.15 dev near proto 157
        no route to 10.64.0.0/24
        check 1
        start 0
        start 1
        2000

        """,
      "\(result.error)"
    )
  }
}
