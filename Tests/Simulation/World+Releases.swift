// SPDX-License-Identifier: Apache-2.0

import Resources
import Values

/// The releases of Kubernetes on the hosts.
extension World {
  /// Checks that an API server gets the newest minor that `up` can find, or the next one.
  ///
  /// A restore may bring back any release. An API server that never started has written nothing.
  func checkRelease(of binary: Binary, on name: String) {
    guard binary.path.hasSuffix("/kube-apiserver"), etcds.count == 1,
      let new = SimulatedBinaries.version(of: binary.digest)?.minor.minor
    else { return }
    let seen = hosts.values.filter { specHosts.contains($0.name) && $0.isUp && !$0.isFull }
    let minors = seen.flatMap { host in
      ["kube-apiserver", "kubelet"].compactMap { component in
        version(of: component, on: host).map {
          (minor: $0.minor.minor, isUsed: component == "kubelet" || host.runs(component))
        }
      }
    }
    guard let newest = minors.map(\.minor).max() else { return }
    let used = minors.filter(\.isUsed).map(\.minor).max() ?? newest
    guard !(used...newest + 1).contains(new) else { return }
    violate(.minorsInOrder, "from 1.\(newest) to 1.\(new) on \(name)")
  }

  /// Returns what a host prints about its binaries and their settings while the API is down.
  func installation(on host: SimulatedHost) -> String {
    [
      version(of: "kube-apiserver", on: host).map { "Kubernetes \($0)" },
      version(of: "etcd", on: host).map { "etcd Version: \($0)" },
      version(of: "kubelet", on: host).map { "kubelet Kubernetes \($0)" },
      host.flag("service-cluster-ip-range", of: "kube-apiserver").map { "services \($0)" },
      host.file("/var/lib/kubelet/config.yaml").map { _ in "dns 10.96.0.10" },
    ].compactMap(\.self).joined(separator: "\n")
  }
}
