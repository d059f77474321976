// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// The network script of a switch, with the real `ip` and iptables.
@Suite(.needsRoot) struct SwitchNetworkTests {
  /// Starts the network script of veos-l1, and returns the output of `commands`.
  private func run(_ commands: String, proxy: ProxyMode = .iptables) async throws -> String {
    var fixture = Fixture.eos()
    fixture.cluster.network.cni = .vxlan
    fixture.cluster.network.proxyMode = proxy
    let sandbox = try await Sandbox()
    let prefix = "/mnt/flash/kubernetes/usr"
    for file in try fixture.resources("veos-l1").files
    where file.path.hasPrefix("\(prefix)/local/libexec") {
      let text = String(decoding: file.bytes, as: UTF8.self)
      try sandbox.write(text, to: String(file.path.dropFirst(prefix.count)), mode: 0o755)
    }
    let result = try await sandbox.run(
      """
      set -e
      mkdir /etc/alternatives
      for tool in iptables iptables-restore ip6tables ip6tables-restore; do
        ln -s /usr/sbin/xtables-nft-multi "/etc/alternatives/$tool"
      done
      ip link set lo up
      ip addr add \(fixture.cluster.hosts[1].nodeIP)/32 dev lo
      script=/usr/local/libexec/kubewright-network list=/usr/local/libexec/kubewright-pod-routes
      $script start && $script start && $script check >&2
      \(commands)

      """
    )
    #expect(result.exitCode == 0, "\(result.error)")
    return result.output
  }

  @Test(arguments: [
    ("iptables -F; iptables -X", "KUBEWRIGHT-NODES differs from the list of nodes"),
    ("iptables -I INPUT 1 -j DROP", "INPUT has other rules before KUBEWRIGHT-INPUT"),
    (
      "iptables -N EOS_FORWARD; iptables -I FORWARD 1 -j EOS_FORWARD",
      "FORWARD has other rules before KUBEWRIGHT-FORWARD"
    ),
    ("ip link delete kubewright0", "the interface kubewright0 is missing or down"),
    ("ip link set kubewright0 down", "the interface kubewright0 is missing or down"),
    ("ip route del 10.244.2.0/24", "kubewright0 lacks the route 10.244.2.0/24 10.244.2.0"),
  ])
  func repairs(damage: String, finding: String) async throws {
    let output = try await run(
      "\(damage); $script mend; $script check; iptables -S | grep -c -e '-j KUBEWRIGHT-[IF]'"
    )
    #expect(output == "\(finding)\n2\n")
  }

  /// Puts commands before the real ones that run `action` first, with the number of the call in `$n`.
  private func intercepting(_ action: String) -> String {
    """
    mkdir /tmp/bin
    cat >/tmp/bin/iptables <<'END'
    #!/bin/sh
    n=$(($(cat /tmp/calls) + 1))
    echo $n >/tmp/calls
    \(action)
    exec "/usr/sbin/${0##*/}" "$@"
    END
    chmod +x /tmp/bin/iptables
    ln -s iptables /tmp/bin/iptables-restore
    start() { echo 0 >/tmp/calls; PATH=/tmp/bin:$PATH $script start; }
    """
  }

  @Test func startSurvivesARewriteBeforeAnyOfItsCommands() async throws {
    let rewrite = "printf '*filter\\nCOMMIT\\n' | /usr/sbin/iptables-restore"
    let output = try await run(
      """
      \(intercepting("[ $n != $moment ] || \(rewrite)"))
      export moment=0
      until [ "$(cat /tmp/calls 2>/dev/null || echo 0)" -lt $moment ]; do
        moment=$((moment + 1))
        \(rewrite)
        start || echo "failed after a rewrite before call $moment"
      done
      [ $moment -gt 10 ] && $script check && echo done
      """
    )
    #expect(output == "done\n")
  }

  @Test func startFailsIfTheFilterRejectsEveryAttempt() async throws {
    let output = try await run(
      """
      \(intercepting(#"case $* in *--noflush) echo rejected; exit 7 ;; esac"#))
      start || echo "exit $?"
      """
    )
    #expect(output == "rejected\nrejected\nrejected\nexit 7\n")
  }

  @Test func leavesTheRulesOfKubernetesFirst() async throws {
    let output = try await run(
      "iptables -N KUBE-FIREWALL; iptables -I INPUT 1 -j KUBE-FIREWALL; $script check && echo ok"
    )
    #expect(output == "ok\n")
  }

  @Test func tunnelsFollowTheListOfNodes() async throws {
    let output = try await run(
      """
      sed -i '/^10.244.0.0/d; s/^\\(10.244.2.0.24\\) .*/\\1 10.9.9.9/' $list
      $script start
      ip route show dev kubewright0 | cut -d ' ' -f 1-3
      ip -4 neigh show dev kubewright0 | cut -d ' ' -f 1-3
      bridge fdb show dev kubewright0 | cut -d ' ' -f 1-3
      $script stop
      ip -o link show | grep -c kubewright || :
      """
    )
    #expect(
      output == """
        10.244.2.0/24 via 10.244.2.0
        10.244.2.0 lladdr 02:6b:0a:09:09:09
        02:6b:0a:09:09:09 dst 10.9.9.9
        0

        """
    )
  }

  @Test(arguments: [(ProxyMode.userspace, "2\n"), (.iptables, "0\n")])
  func admitsWhatTheUserspaceProxyRedirects(proxy: ProxyMode, count: String) async throws {
    let output = try await run("iptables -S KUBEWRIGHT-INPUT | grep -c DNAT || :", proxy: proxy)
    #expect(output == count)
  }
}
