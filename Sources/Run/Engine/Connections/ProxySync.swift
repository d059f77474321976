// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import Values

/// Whether kube-proxy on a host has written the rules for services since it started.
///
/// Its health port cannot tell. It answers 200 from the start, and gives the current time as
/// `lastUpdated`. Source: pkg/proxy/healthcheck and pkg/proxy/metrics of Kubernetes.
package enum ProxySync: Sendable, Equatable {
  case synced
  /// kube-proxy answers, but has not written its rules yet.
  case pending
  /// kube-proxy has tried to write its rules, but never with success, or not since a change.
  case failed
  /// kube-proxy does not answer on its metrics port.
  case silent
  /// The host has no tool to query kube-proxy.
  case unknown

  /// Returns the script that asks kube-proxy for its metrics.
  static func script(port: Int = 10249) -> String {
    [
      KubeProxy.metricsFunction, Shell.library(PackageResources.proxy_sync_sh),
      "proxy_sync \(port)\n",
    ]
    .joined(separator: "\n")
  }

  /// Parses the script's output, for a cluster with this network.
  init(answer: String, network: NetworkSpec) {
    let lines = answer.split(separator: "\n").map { $0.split(separator: " ") }
    guard lines.first == ["answered"] else {
      self = lines.first == ["unknown"] ? .unknown : .silent
      return
    }
    func value(_ name: String) -> Double? {
      lines.first { $0.count == 2 && $0[0] == "kubeproxy_sync_proxy_rules_\(name)" }
        .flatMap { Double($0[1]) }
    }
    let now: Double = lines.first { $0.count == 2 && $0[0] == "now" }.flatMap { Double($0[1]) } ?? 0
    let states: [Self] = network.byFamily.map { family in
      // Newer releases report a timestamp for each IP family, and none before the first successful
      // sync.
      let label = "{ip_family=\"\(family.isIPv6 ? "IPv6" : "IPv4")\"}"
      if let time = value("last_timestamp_seconds" + label) ?? value("last_timestamp_seconds") {
        func own(_ name: String) -> Double { value(name + label) ?? value(name) ?? 0 }
        let queued: Double = own("last_queued_timestamp_seconds")
        // A sync can also be slow, or wait for minSyncPeriod, so one must have failed.
        let hasFailed: Bool =
          own("iptables_restore_failures_total") + own("nftables_sync_failures_total") > 1
        if hasFailed, queued > time, now - queued > 10 { return .failed }
        return time > 0 ? .synced : .pending
      }
      if let attempts = value("duration_seconds_count" + label), attempts > 0 { return .failed }
      // The oldest releases only count sync attempts. Require two, because the first attempt gives
      // up while Services or Endpoints are still missing.
      return (value("latency_microseconds_count") ?? 0) >= 2 ? .synced : .pending
    }
    let worst: Self = [.failed, .pending].first(where: states.contains) ?? .synced
    // The userspace mode has no such metrics.
    self = network.proxyMode == .userspace ? .synced : worst
  }
}
