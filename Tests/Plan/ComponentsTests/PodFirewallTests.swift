// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Facts

/// Real connections through the worker gamma, between the network namespaces of a pod and a neighbour.
///
/// The three namespaces have no other links. Nothing listens, so the kernel refuses each connection
/// that arrives.
@Suite(.needsRoot) struct PodFirewallTests {
  private var fixture = Fixture(KubernetesVersion(1, 34, 3))

  init() { fixture.haveBothFamilies() }

  /// The neighbour also has the addresses of a node, of a trusted source and of two metadata services.
  private static let network = """
    set -e
    mkdir /etc/alternatives
    for name in tables tables-restore 6tables 6tables-restore; do
      ln -s /usr/sbin/xtables-nft-multi /etc/alternatives/ip$name
    done
    [ "$(ip -o link show up | wc -l)" = 0 ]
    ip link set lo up
    echo 1 >/proc/sys/net/ipv4/ip_forward
    echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
    echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad
    # attach LINK ADDRESS4 ADDRESS6 PEER4 PEER6: starts a namespace behind LINK.
    attach() {
      unshare -n sleep 600 >/dev/null 2>&1 &
      until [ "$(readlink /proc/$!/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
      ip link add $1 type veth peer name eth0 netns $!
      ip link set $1 up
      ip addr add $2/24 dev $1
      ip addr add $3/64 dev $1 nodad
      nsenter -t $! -n sh -ec "echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad
        ip link set lo up; ip link set eth0 up
        ip addr add $4/24 dev eth0; ip addr add $5/64 dev eth0
        ip route add default via $2; ip route add default via $3"
    }
    attach $link 10.244.7.1 fd00:10:244:7::1 10.244.7.2 fd00:10:244:7::2
    pod=$!
    attach out 10.0.0.13 fd00:1::3 10.0.0.99 fd00:1::99
    far=$!
    for address in 10.0.0.12 fd00:1::2 192.0.2.8 169.254.169.254 fd00:ec2::254; do
      nsenter -t $far -n ip addr add $address dev lo
    done
    ip route add default via 10.0.0.99
    ip route add default via fd00:1::99
    ip route add fd00:1::2 via fd00:1::99
    # Rules like kube-proxy's.
    iptables -t nat -A PREROUTING -d 10.96.0.7 -j DNAT --to 10.244.7.2
    iptables -t nat -A PREROUTING -d 10.0.0.13 -p tcp --dport 30080 -j DNAT --to 10.244.7.2
    script=/usr/local/libexec/kubewright-network
    # try NAMESPACE ADDRESS PORT
    try() {
      nsenter -t $1 -n timeout 4 bash -c ": </dev/tcp/$2/$3" 2>&1 | grep -q refused && echo open || echo closed
    }
    # from SOURCE GATEWAY ADDRESS: the neighbour connects from another one of its addresses.
    from() {
      nsenter -t $far -n ip route replace $3 via $2 src $1
      try $far $3 80
    }
    """

  private static let open: String =
    "$script start; $script start; $script check >&2; iptables -I FORWARD -j ACCEPT"

  /// Starts the script on a host that forwards nothing, and has a second network with 10.7.0.2.
  private static let closed: String = """
    attach inner 10.7.0.1 fd00:7::1 10.7.0.2 fd00:7::2
    iptables -P FORWARD DROP
    $script start; $script start
    """

  /// Returns the words that `commands` print.
  ///
  /// `/next` is the network script of `next`. `start` runs before `commands`.
  private func run(_ commands: String, next: Fixture? = nil, start: String = Self.open)
    async throws -> String
  {
    let sandbox = try await Sandbox()
    let (host, link): (String, String) =
      fixture.cluster.isEKS ? ("worker", "eni0") : ("gamma", "cni0")
    // Only `next` may have the list of nodes.
    let files: [File] = try (next?.resources(host).files ?? []) + fixture.resources(host).files
    for file in files where file.path.contains("/libexec/") {
      let text = String(decoding: file.bytes, as: UTF8.self)
      try sandbox.write(text, to: String(file.path.dropFirst("/usr".count)), mode: 0o755)
    }
    if let next {
      let text: String = try next.resources(host).text(PodRoutes.scriptPath)
      try sandbox.write(text, to: "/next", mode: 0o755)
    }
    let result = try await sandbox.run("link=\(link)\n\(Self.network)\n\(start)\n\(commands)\n")
    #expect(result.exitCode == 0, "\(result.error)")
    return result.output.split(separator: "\n").joined(separator: " ")
  }

  @Test func aNeighbourReachesOnlyPublishedPorts() async throws {
    let output = try await run(
      """
      try $far 10.244.7.2 80; try $far fd00:10:244:7::2 80; try $far 10.96.0.7 80
      try $far 10.0.0.13 30080
      """
    )
    #expect(output == "closed closed closed open")
  }

  @Test mutating func nodesTrustedSourcesAndRepliesReachPods() async throws {
    fixture.cluster.network.trustedSources = [try #require(CIDR("192.0.2.8/32"))]
    let output = try await run(
      """
      from 10.0.0.12 10.0.0.13 10.244.7.2; from fd00:1::2 fd00:1::3 fd00:10:244:7::2
      from 192.0.2.8 10.0.0.13 10.96.0.7
      iptables -t nat -F POSTROUTING
      try $pod 10.0.0.99 80
      """
    )
    #expect(output == "open open open open")
  }

  @Test func podsReachOnlyDNSAtTheMetadataAddress() async throws {
    let output = try await run(
      """
      for address in 169.254.169.254 fd00:ec2::254; do try $pod $address 80; try $pod $address 53; done
      try $$ 169.254.169.254 80
      """
    )
    #expect(output == "closed open closed open open")
  }

  @Test func theKeysRemoveTheChains() async throws {
    var next: Fixture = fixture
    next.cluster.network.hasPodFirewall = false
    next.cluster.network.allowsCloudMetadata = true
    let output = try await run(
      """
      /next start; /next check
      try $far 10.244.7.2 80; try $pod 169.254.169.254 80
      { iptables -t mangle -S; ip6tables -t mangle -S; } | grep -c KUBEWRIGHT || :
      """,
      next: next
    )
    #expect(output == "open open 0")
  }

  @Test(arguments: [
    "PREROUTING", "FORWARD", "KUBEWRIGHT-PODS", "KUBEWRIGHT-SOURCES", "KUBEWRIGHT-METADATA",
  ])
  func aFlushedChainIsRepaired(chain: String) async throws {
    let output = try await run(
      """
      before=$(iptables -t mangle -S)
      iptables -t mangle -F \(chain)
      $script mend | wc -l
      [ "$before" = "$(iptables -t mangle -S)" ]
      """
    )
    #expect(output == "1")
  }

  @Test(arguments: [CNIType.none, .calico, .cilium])
  mutating func aClosedHostForwardsOnlyForPods(cni: CNIType) async throws {
    fixture.cluster.network.cni = cni
    let output = try await run(
      """
      $script check
      try $far 10.7.0.2 80; try $far 10.244.7.2 80; try $far 10.96.0.7 80
      try $pod 10.7.0.2 80; try $far 10.0.0.13 30080; from 10.0.0.12 10.0.0.13 10.244.7.2
      """,
      start: Self.closed
    )
    #expect(output == "closed closed closed open open open")
  }

  /// firewalld's own table is missing here, because it accepts all forwarded packets on EKS.
  @Test(arguments: [false, true])
  mutating func onEKSTheVPCReachesPodsAndNothingElse(hasFirewalld: Bool) async throws {
    fixture = Fixture.eks(Minor(1, 34))
    if hasFirewalld { fixture.facts.firewalld = FirewalldFacts(version: "1.3.4") }
    let output = try await run(
      "$script check; try $far 10.7.0.2 80; try $far 10.244.7.2 80; try $pod 10.7.0.2 80",
      start: hasFirewalld ? Self.closed.replacing("DROP", with: "ACCEPT") : Self.closed
    )
    #expect(output == "closed open open")
  }

  @Test mutating func thePodFirewallRestoresThePolicyAndOverridesNoRule() async throws {
    fixture.cluster.network.cni = .none
    let next: Fixture = fixture
    fixture.cluster.network.hasPodFirewall = false
    let output = try await run(
      """
      try $far 10.7.0.2 80
      /next start; try $far 10.7.0.2 80; try $pod 10.7.0.2 80
      iptables -A FORWARD -p tcp --dport 81 -j DROP
      /next mend >&2; /next check; try $pod 10.7.0.2 81
      /next stop; iptables -S FORWARD | grep -v 81
      """,
      next: next,
      start: Self.closed
    )
    #expect(output == "open closed open closed -P FORWARD DROP")
  }

  /// The chains are those of kube-router v2.11.1, for a pod whose policy forbids the port 82.
  @Test mutating func theHostsFirewallAndPoliciesBothApplyWithKubeRouter() async throws {
    fixture.cluster.network.policy = .kubeRouter
    fixture.supplied = ["kube-router"]
    let output = try await run(
      """
      accept='-m mark --mark 0x20000/0x20000 -j ACCEPT'
      for chain in ROUTER-INPUT POD-FW-A NWPLCY-TAIL; do iptables -N KUBE-$chain; done
      iptables -A KUBE-POD-FW-A -p tcp --dport 82 -j DROP
      iptables -A KUBE-POD-FW-A -j MARK --set-mark 0x20000/0x20000
      iptables -A KUBE-NWPLCY-TAIL $accept
      iptables -A KUBE-ROUTER-INPUT -s 10.244.7.2 -j KUBE-POD-FW-A
      iptables -A KUBE-ROUTER-INPUT -j KUBE-NWPLCY-TAIL
      iptables -A KUBE-ROUTER-INPUT $accept
      iptables -I INPUT -j KUBE-ROUTER-INPUT
      iptables -A INPUT -p tcp --dport 81 -j DROP
      try $pod 10.0.0.13 81
      input=/usr/local/libexec/kubewright-router-input
      $input guard 6443 ip6tables iptables >/dev/null 2>&1 &
      timeout 60 sh -c 'until iptables -t security -S | grep -q "! -p tcp"; do sleep 0.2; done'
      kill $!
      for port in 80 81 82; do try $pod 10.0.0.13 $port; done
      # kube-router starts again.
      iptables -R KUBE-NWPLCY-TAIL 1 $accept
      for port in 81 6443; do try $pod 10.0.0.13 $port; done
      $input stop 6443 ip6tables iptables
      try $pod 10.0.0.13 81
      """
    )
    #expect(output == "open open closed closed closed open open")
  }
}

/// Which hosts get the rules of the pod firewall.
struct PodFirewallScopeTests {
  private static func chains(_ fixture: Fixture, _ host: String) throws -> [String] {
    let files: [File] = try fixture.resources(host).files
    let script: File? = files.first { $0.path.hasSuffix(PodRoutes.scriptPath) }
    let text = String(decoding: script?.bytes ?? [], as: UTF8.self)
    return ["PODS", "METADATA"].filter { text.contains("\nKUBEWRIGHT-\($0) -") }
  }

  @Test(arguments: [
    (CNIType.calico, ProxyMode.iptables, true), (.cilium, .iptables, true), (.cilium, .none, false),
    (.none, .iptables, true), (.none, .none, false),
  ])
  func podNetworks(cni: CNIType, proxy: ProxyMode, isLimited: Bool) throws {
    var fixture = Fixture(KubernetesVersion(1, 34, 3))
    fixture.cluster.network.cni = cni
    fixture.cluster.network.proxyMode = proxy
    #expect(try Self.chains(fixture, "gamma") == (isLimited ? ["PODS", "METADATA"] : ["METADATA"]))
    #expect(try Self.chains(fixture, "beta") == [])
  }

  @Test(arguments: [(CNIType.bridge, ["METADATA"]), (.vxlan, ["PODS", "METADATA"])])
  func switches(cni: CNIType, chains: [String]) throws {
    var fixture = Fixture.eos()
    fixture.cluster.network.cni = cni
    #expect(try Self.chains(fixture, "veos-l1") == chains)
  }

  @Test func onlyTemporaryAddressesAdmitAWholeNetwork() throws {
    var fixture = Fixture()
    fixture.haveBothFamilies()
    let path = "/usr/local/libexec/kubewright-nodes"
    #expect(try fixture.resources("gamma").text(path).contains("\nfd00:1::2/128\n"))
    #expect(try !fixture.resources("gamma").text(path).contains("/64"))
    var beta = HostFacts(hostname: "beta")
    beta.temporarySubnets = [try #require(CIDR("fd00:1::/64"))]
    fixture.sharedFacts = ["beta": beta]
    #expect(try fixture.resources("gamma").text(path).contains("\nfd00:1::/64\n"))
  }
}
