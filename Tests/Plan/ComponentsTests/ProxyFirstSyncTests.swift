// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// The network script beside a kube-proxy whose metrics are those of Kubernetes 1.34.3.
@Suite(.needsRoot) struct ProxyFirstSyncTests {
  private static func count(_ family: String, _ value: Int = 1) -> String {
    "kubeproxy_sync_proxy_rules_duration_seconds_count{ip_family=\"\(family)\"} \(value)\n"
  }

  private static func synced(_ family: String) -> String {
    count(family)
      + "kubeproxy_sync_proxy_rules_last_timestamp_seconds{ip_family=\"\(family)\"} 1.79e+09\n"
  }

  /// kube-proxy sorts its metrics by name, so this line follows the others.
  private static func started(secondsAgo: Double = 60) -> String {
    "process_start_time_seconds \(2e9 - secondsAgo)\n"
  }

  @Test(
    arguments: [
      (34, count("IPv4") + synced("IPv6") + started(), true),
      (34, count("IPv4", 2) + started(), true),
      (34, synced("IPv4") + count("IPv6") + started(), false),
      (34, count("IPv4", 0) + started(), false),
      (33, count("IPv4") + started(), false),
      (34, count("IPv4") + started(secondsAgo: 10), false),
      // No answer, and an answer that the timeout has cut off.
      (34, "", false), (34, count("IPv4"), false),
    ] as [(Int, String, Bool)]
  )
  func restartsOnlyAfterAFailedFirstSync(minor: Int, metrics: String, restarts: Bool) async throws {
    var fixture = Fixture(KubernetesVersion(1, minor, 3))
    fixture.cluster.network.cni = .none
    fixture.cluster.network.hasPodFirewall = false
    let sandbox = try await Sandbox()
    let script = try fixture.resources("gamma").text(PodRoutes.scriptPath)
    try sandbox.write(script, to: "/network", mode: 0o755)
    try sandbox.write("#!/bin/sh\ncat /metrics\n", to: "/stub/curl", mode: 0o755)
    try sandbox.write("#!/bin/sh\necho 2000000000\n", to: "/stub/date", mode: 0o755)
    try sandbox.write(metrics, to: "/metrics")
    let result = try await sandbox.run(
      """
      set -e
      mkdir /etc/alternatives
      ln -s /usr/bin/busybox /etc/alternatives/awk
      for name in iptables iptables-save iptables-restore; do
        ln -s /usr/sbin/xtables-nft-multi /etc/alternatives/$name
      done
      ip link set lo up
      ip addr add 10.0.0.13/32 dev lo
      /network start
      : >/stub/active/kube-proxy.service
      /network check
      /network mend

      """
    )
    let message = "restarting kube-proxy, because it has failed to write its rules\n"
    #expect(result.exitCode == 0, "\(result.error)")
    #expect(result.output == (restarts ? message : ""))
    #expect(sandbox.unitCalls() == (restarts ? ["try-restart kube-proxy.service"] : []))
  }
}
