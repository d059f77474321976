// SPDX-License-Identifier: Apache-2.0

package import Spec

extension ClusterSpec {
  /// Returns the warning for a remedy that suggests resetting `host`; empty if other hosts have
  /// etcd's data.
  package func caution(beforeResetOf host: String) -> String {
    guard hosts(with: .etcd).map(\.name) == [host] else { return "" }
    return "; a reset deletes the cluster's only data and its snapshots, so give another host the "
      + "role etcd and run `kubewright up` first"
  }
}
