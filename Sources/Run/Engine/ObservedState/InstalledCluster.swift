// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Values

/// The cluster settings that a host's binaries and files reveal while the API is down.
struct InstalledCluster: Sendable, Equatable {
  var apiServer: KubernetesVersion?
  var etcd: KubernetesVersion?
  var kubelet: KubernetesVersion?
  /// The first service network of its API server.
  var serviceNetwork: CIDR?
  /// The DNS server of its pods.
  var dnsServer: IPAddress?

  /// Parses the output of `ImmutableHostSettings.installationScript`.
  init(_ output: String) {
    for line in output.split(separator: "\n") {
      guard let last = line.split(separator: " ").last.map(String.init) else { continue }
      if line.hasPrefix("Kubernetes ") { apiServer = .reported(last) }
      if line.hasPrefix("etcd Version: ") { etcd = .reported(last) }
      if line.hasPrefix("kubelet Kubernetes ") { kubelet = .reported(last) }
      if line.hasPrefix("services ") { serviceNetwork = PerFamily<CIDR>(text: last)?.first }
      if line.hasPrefix("dns ") { dnsServer = IPAddress(last) }
    }
  }

  /// Whether the host's Service addresses match `network`.
  fileprivate func has(_ network: NetworkSpec) -> Bool {
    serviceNetwork?.base == network.serviceCIDR.base || dnsServer == network.dnsServiceAddress
  }
}

extension RunningCluster {
  /// Adds what is installed on the hosts of `cluster`, by host name.
  mutating func add(_ installed: [String: InstalledCluster], of cluster: ClusterSpec) {
    for host in cluster.hosts {
      guard let found = installed[host.name] else { continue }
      if host.roles.contains(.controlPlane) { releases[host.name] = found.apiServer }
      if host.roles.contains(.etcd), etcd[host.name] == nil { etcd[host.name] = found.etcd }
    }
    // Other hosts are the last resort, because a restore may have left newer binaries on them.
    if releases.isEmpty {
      let others = installed.compactMapValues { $0.apiServer ?? $0.kubelet }
      if let (host, release) = others.max(by: { ($0.value, $1.key) < ($1.value, $0.key) }) {
        releases[host] = release
        // If only kubelets report a release, the lost API servers may have had the next minor
        // already.
        movesControlPlane = installed.values.contains { $0.apiServer == release }
      }
    }
    // Report the installed DNS address only if no host matches the spec. If just some hosts differ,
    // that is drift, which `up` repairs.
    if !installed.values.contains(where: { $0.has(cluster.network) }) {
      dnsServer = installed.values.compactMap(\.dnsServer).min()
    }
  }
}
