// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// Whether kube-proxy may resize the kernel's connection tracking table.
///
/// With a maximum per core, kube-proxy writes net.netfilter.nf_conntrack_max, and the table's
/// number of buckets to /sys/module/nf_conntrack/parameters/hashsize. EOS and other kernels before
/// 4.0 panic on that write (`BUG: sleeping function called from invalid context …
/// param_attr_store`), and containers must change neither. Source:
/// cmd/kube-proxy/app/server_others.go, getConntrackMax, and conntrack.go, SetMax, of 1.12 and
/// 1.20.
enum Conntrack {
  enum Reason: String {
    case profile = "the host runs EOS, whose kernel has panicked at the write"
    case kernel = "the kernel is older than 4.0, and such kernels have panicked at the write"
    case spec = "spec.network.proxy.conntrack is 'kernel'"
  }

  /// Returns why kube-proxy leaves the table alone; nil if it resizes it.
  static func reason(_ context: HostContext) -> Reason? {
    if context.isEOS { return .profile }
    if let kernel = context.facts.kernelVersion, kernel.major < 4 { return .kernel }
    return context.cluster.network.conntrack == .kernel ? .spec : nil
  }

  static func isLeftAlone(_ context: HostContext) -> Bool { reason(context) != nil }

  /// Zeros leave the size and the timeouts unchanged.
  ///
  /// kube-proxy would apply its defaults to omitted fields.
  static let untouched: JSONValue = [
    "maxPerCore": 0, "min": 0, "tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s",
  ]
}
