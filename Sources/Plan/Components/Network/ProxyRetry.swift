// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// The part of the network script that restarts a kube-proxy whose first sync has failed.
///
/// Only the host's periodic repair runs this part. `check` ignores kube-proxy, so that `status`
/// reports a permanent failure with kube-proxy's own log.
enum ProxyRetry {
  /// The script's argument that runs this part.
  static let verb: String = "retry-proxy"

  static func applies(_ context: HostContext) -> Bool {
    KubeProxy.runs(context) && !Catalog.standard.has(.proxyRetriesFirstSync, at: context.minor)
  }

  static func functions(_ context: HostContext) -> String {
    guard applies(context) else { return "" }
    return
      "\(KubeProxy.metricsFunction)\n\n\(Shell.library(PackageResources.proxy_first_sync_sh))\n\n"
  }

  static func scriptCase(_ context: HostContext) -> String {
    guard applies(context) else { return "" }
    let families: [String] = context.cluster.network.byFamily.map { $0.isIPv6 ? "IPv6" : "IPv4" }
    return "  \(verb)) retry_first_sync \(families.joined(separator: " ")) ;;\n"
  }
}
