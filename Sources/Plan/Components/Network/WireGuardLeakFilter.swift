// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Keeps traffic to pods from leaving a host outside the WireGuard tunnel.
///
/// flanneld recreates the tunnel and its route at each start, and packets could leave unencrypted
/// in between. Both a fallback route and a filter prevent that, because either can be lost:
/// firewalls flush rules, and network managers delete routes.
enum WireGuardLeakFilter {
  static func applies(_ context: HostContext) -> Bool {
    context.cluster.network.cni == .flannel && context.cluster.network.flannelBackend == .wireguard
  }

  /// Returns the filter for one IP family.
  ///
  /// It is in mangle POSTROUTING, which sees the packets of pods and of the host, whatever other
  /// chains have accepted.
  static func filters(_ context: HostContext) -> [FilterTable] {
    let network: NetworkSpec = context.cluster.network
    guard applies(context), context.isWorker, let parts = network.podNetwork else { return [] }
    let exits: [String] = ["lo", parts.bridge] + parts.interfaces
    var rules: [FilterRule] = exits.map { FilterRule(exit: $0, verdict: .leave) }
    // Service addresses are dropped too: they are not DNATed while kube-proxy has no rule for them.
    for target in [network.podCIDR, network.serviceCIDR] {
      rules.append(FilterRule(destination: target, verdict: .drop))
    }
    return [
      FilterTable(table: "mangle", parent: "POSTROUTING", chain: "KUBEWRIGHT-TUNNEL", rules: rules)
    ]
  }

  /// Returns the network script's functions for the route, in one IP family.
  static func functions(_ context: HostContext) -> String {
    """
    pods=\(context.cluster.network.podCIDR)

    \(Shell.library(PackageResources.fallback_route_sh))

    """
  }
}
