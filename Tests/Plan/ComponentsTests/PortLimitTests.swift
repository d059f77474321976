// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Facts

/// Who reaches etcd and the kubelet of a host with a firewall, with the real iptables and real
/// connections between two network namespaces.
@Suite(.needsRoot) struct PortLimitTests {
  private static let directory = "/usr/local/libexec"

  /// Returns for each source the ports of alpha that it reaches.
  ///
  /// The host's own firewall has the rule `own`, and rejects the rest.
  /// Nothing listens there, so the kernel refuses a connection that passes the firewall.
  private static func reached(
    _ fixture: Fixture,
    from sources: [String],
    own: String,
    ports: String = server,
    isDetected: Bool = true
  ) async throws -> [String: String] {
    var fixture = fixture
    fixture.facts.filtersInput = isDetected
    let sandbox = try await Sandbox()
    for file in try fixture.resources("alpha").files where file.path.hasPrefix(directory) {
      let text = String(decoding: file.bytes, as: UTF8.self)
      try sandbox.write(text, to: String(file.path.dropFirst("/usr".count)), mode: 0o755)
    }
    let result = try await sandbox.run(
      """
      set -e
      mkdir /etc/alternatives
      for tool in iptables iptables-restore ip6tables ip6tables-restore; do
        ln -s "/usr/sbin/xtables-nft-multi" "/etc/alternatives/$tool"
      done
      ip link set lo up
      unshare -n sleep 600 &
      far=$!
      until [ "$(readlink /proc/$far/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
      there() { nsenter -t "$far" -n "$@"; }
      ip link add near type veth peer name far netns "$far"
      ip link set near up
      there ip link set far up
      ip addr add 10.0.0.11/32 dev near
      ip addr add fd00:1::1/128 dev near nodad
      for family in -4 -6; do
        ip $family route add default dev near
        there ip $family route add default dev far
      done
      ip6tables -A INPUT -p ipv6-icmp -j ACCEPT
      iptables \(own)
      \(isDetected ? ":" : "ip6tables -A INPUT -j ACCEPT")
      iptables -A INPUT -j REJECT --reject-with icmp-host-prohibited
      ip6tables -A INPUT -j REJECT --reject-with icmp6-adm-prohibited
      echo 0 >/proc/sys/net/ipv4/icmp_ratelimit
      echo 0 >/proc/sys/net/ipv6/icmp/ratelimit
      script=\(directory)/kubewright-network
      $script start && $script start && $script check >&2
      for source in \(sources.joined(separator: " ")); do
        target=10.0.0.11 flags=''
        case $source in *:*) target=fd00:1::1 flags=nodad ;; esac
        there ip addr add "$source" dev far $flags
        printf '%s' "$source"
        for port in \(ports); do
          there timeout 3 bash -c ": </dev/tcp/$target/$port" 2>&1 | grep -q refused || continue
          printf ' %s' "$port"
        done
        # The host's own connection comes from a port that `clusterPorts` may close.
        if \(!isDetected); then
          echo 6500 6999 >/proc/sys/net/ipv4/ip_local_port_range
          timeout 3 bash -c ": </dev/tcp/$source/9" 2>&1 | grep -q refused || printf ' no-reply'
        fi
        echo
        there ip addr flush dev far scope global
        there ip -4 route replace default dev far
      done
      iptables -D KUBEWRIGHT-NODES 1
      if $script check >/dev/null; then exit 1; fi
      $script stop
      if { iptables -S; ip6tables -S; } | grep KUBEWRIGHT >&2; then exit 1; fi

      """
    )
    #expect(result.exitCode == 0, "\(result.error)")
    return Dictionary(
      uniqueKeysWithValues: result.output.split(separator: "\n").map { line in
        let words = line.split(separator: " ")
        return (String(words[0]), words.dropFirst().joined(separator: " "))
      }
    )
  }

  private static let server = "2379 2380 6443 10250"
  private static let node = "6443 10250"
  private static let other = "6443"

  @Test func eachClientReachesItsPorts() async throws {
    var fixture = Fixture()
    fixture.haveBothFamilies()
    fixture.cluster.network.trustedSources = [try #require(CIDR("192.0.2.8/31"))]
    fixture.previousHosts = [Fixture.host("leaving", 20, [.controlPlane])]
    fixture.cluster.hosts.append(Fixture.host("retiring", 21, [.worker]))
    var retiring = HostFacts(hostname: "retiring")
    retiring.serverUnits = ["etcd.service"]
    var beta = HostFacts(
      hostname: "beta",
      addresses: ["10.9.0.12", "172.17.0.1"].compactMap { IPAddress($0) }
    )
    beta.subnets = [try #require(CIDR("10.9.0.0/24"))]
    fixture.sharedFacts = ["beta": beta, "retiring": retiring]
    let expected = [
      "10.0.0.12": Self.server, "10.9.0.12": Self.server, "10.0.0.20": Self.server,
      "10.0.0.21": Self.server, "192.0.2.9": Self.server, "10.0.0.13": Self.node,
      "10.244.0.7": Self.node, "10.0.0.99": Self.other, "172.17.0.1": Self.other,
      "fd00:1::2": Self.server, "fd00:1::abcd": "2379 2380 6443", "fd00:2::1": Self.other,
      // The host's own rule.
      "192.0.2.50": Self.node,
    ]
    let own = "-A INPUT -s 192.0.2.50 -p tcp --dport 10250 -j ACCEPT"
    #expect(try await Self.reached(fixture, from: expected.keys.sorted(), own: own) == expected)
  }

  @Test("firewalld accepts all, so our chain drops strangers")
  func firewalld() async throws {
    var fixture = Fixture()
    fixture.facts.firewalld = FirewalldFacts(version: "1.3.3")
    let expected = ["10.0.0.12": Self.server, "10.0.0.13": Self.node, "10.0.0.99": Self.other]
    let own = "-A INPUT -j ACCEPT"
    #expect(try await Self.reached(fixture, from: expected.keys.sorted(), own: own) == expected)
  }

  @Test(arguments: [true, false])
  func onlyTheClusterReachesMetrics(_ hasFirewall: Bool) async throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.addons.componentMetrics = ComponentMetricsSpec()
    fixture.cluster.network.cni = .none
    fixture.cluster.network.trustedSources = [try #require(CIDR("192.0.2.8/32"))]
    let ports = "2381 10249"
    let expected = ["10.0.0.13": ports, "10.244.0.7": ports, "192.0.2.8": ports, "10.0.0.99": ""]
    let reached = try await Self.reached(
      fixture,
      from: expected.keys.sorted(),
      own: "-A INPUT -j ACCEPT",
      ports: ports,
      isDetected: hasFirewall
    )
    #expect(reached == expected)
    let unit = try fixture.resources("alpha").text("/etc/systemd/system/\(PodRoutes.unit)")
    #expect(unit.contains("\nBefore=etcd.service kube-proxy.service kubelet.service\n"))
  }

  @Test(arguments: [(CNIType.none, "9100"), (.cilium, "4240 9100"), (.calico, "5473 9100")])
  func onlyTheClusterReachesItsFurtherPorts(cni: CNIType, ports: String) async throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.network.cni = cni
    fixture.cluster.network.clusterPorts = [ClusterPort(9100...9100)]
    let expected = ["10.0.0.13": ports, "10.244.0.7": ports, "10.0.0.99": ""]
    let reached = try await Self.reached(
      fixture,
      from: expected.keys.sorted(),
      own: "-A INPUT -p tcp --dport 22 -j ACCEPT",
      ports: "4240 5473 9100"
    )
    #expect(reached == expected)
  }

  @Test func withoutAFirewallPortsCloseInBothFamilies() async throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.network.cni = .cilium
    fixture.cluster.network.clusterPorts = [ClusterPort(6000...7000)]
    fixture.cluster.network.trustedSources = [try #require(CIDR("fd00:3::/64"))]
    let address = PerFamily(IPAddress(raw: 0x0A00_0032))
    fixture.otherNodes = [OtherNode(name: "other", address: address, podSubnet: nil)]
    let all = "4240 6000 6443"
    let expected = [
      "10.0.0.13": all, "10.0.0.50": all, "fd00:3::1": all, "10.0.0.99": "6443",
      "fd00:2::1": "6443",
    ]
    let reached = try await Self.reached(
      fixture,
      from: expected.keys.sorted(),
      own: "-A INPUT -j ACCEPT",
      ports: all,
      isDetected: false
    )
    #expect(reached == expected)
  }

  private static func input(_ fixture: Fixture, _ host: String) throws -> [Substring] {
    var fixture = fixture
    fixture.facts.filtersInput = true
    return try fixture.resources(host).text("\(directory)/kubewright-network").split(
      separator: "\n"
    )
    .filter { $0.hasPrefix("-A KUBEWRIGHT-INPUT") }
  }

  @Test func aMemberThatLosesItsRoleKeepsItsPortsUntilItHasLeft() throws {
    var fixture = Fixture()
    #expect(try !Self.input(fixture, "gamma").contains { $0.contains("2379") })
    fixture.facts.serverUnits = ["etcd.service"]
    let rule = "-A KUBEWRIGHT-INPUT -s 10.0.0.12/32 -p tcp --dport 2379:2380 -j ACCEPT"
    #expect(try Self.input(fixture, "gamma").contains(rule[...]))
  }

  @Test func unknownClientsKeepTheKubeletOpen() throws {
    var fixture = Fixture()
    fixture.cluster.network.cni = .none
    let rules = try Self.input(fixture, "gamma").filter { $0.contains("10250") }
    #expect(rules == ["-A KUBEWRIGHT-INPUT -p tcp --dport 10250 -j ACCEPT"])
  }

  @Test func aNewWorkerChangesOnlyListsInTheFirstStage() throws {
    var fixture = Fixture()
    fixture.facts.filtersInput = true
    fixture.facts.firewalld = FirewalldFacts(version: "1.3.3")
    let before = try fixture.resources("alpha")
    fixture.cluster.hosts.append(Fixture.host("delta", 14, [.worker]))
    let changed = try fixture.resources("alpha").filter { !before.contains($0) }
    #expect(changed.allSatisfy { $0.stage == .prepare })
    #expect(
      changed.files.map(\.path).sorted()
        == ["kubewright-nodes", "kubewright-pod-routes"].map { "\(Self.directory)/\($0)" }
    )
  }
}
