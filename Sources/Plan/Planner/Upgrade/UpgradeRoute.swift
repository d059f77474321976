// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Resources
package import Spec
package import Values

/// The upgrade path of a running cluster to the releases of its spec.
///
/// Kubernetes is upgraded one minor at a time, and so is etcd. Source: kubernetes.io, version skew
/// policy.
extension RunningCluster {
  /// Returns the minors on the upgrade path; the last is the spec's minor.
  ///
  /// An upgrade that was interrupted finishes first, and so does a move of the control plane.
  /// `workers` are the nodes that `up` upgrades.
  package func minors(to wanted: Minor, workers: Set<String>) -> [Minor] {
    guard let newest = releases.values.map(\.minor).max(), newest < wanted else { return [wanted] }
    let kubelets = (nodes ?? []).filter { workers.contains($0.name) }.compactMap(\.kubelet?.minor)
    let isComplete =
      !movesControlPlane && (releases.values.map(\.minor) + kubelets).allSatisfy { $0 >= newest }
    return ((isComplete ? newest.minor + 1 : newest.minor)...wanted.minor)
      .map { Minor(wanted.major, $0) }
  }

  /// Returns an error for each node that this run does not upgrade, and that is too old for `wanted`.
  package func nodesLeftBehind(by wanted: Minor, workers: Set<String>) -> [Failure] {
    (nodes ?? []).compactMap { node in
      guard !workers.contains(node.name), let kubelet = node.kubelet,
        !Catalog.standard.kubelet(of: kubelet.minor, worksWith: wanted)
      else { return nil }
      let name = TerminalText.escape(node.name)
      return Failure(
        .preflight,
        "the node \(name) runs Kubernetes \(kubelet), which does not work with \(wanted)",
        why: "this run does not upgrade it",
        remedy:
          "repair its host, or give up the node and its local volumes: kubectl delete node \(name)"
      )
    }
  }

  /// Returns the spec of each upgrade step in order; the last is `wanted`.
  ///
  /// `releases` has the release of each intermediate minor.
  package func steps(to wanted: ClusterSpec, through releases: [KubernetesVersion]) -> [ClusterSpec]
  {
    let newest = etcd.values.max() ?? .unspecified
    var steps = releases.map { release in
      var step = wanted
      step.kubernetes.version = release
      // A member does not start with the data of a newer minor.
      step.etcd.version = max(Etcd.version(for: step), newest)
      return step
    }
    steps.append(wanted)
    // Some etcd minors need a late patch of the previous minor, which the previous step can
    // install.
    for index in steps.indices.dropLast().reversed() {
      let from = Etcd.version(for: steps[index])
      let to = Etcd.version(for: steps[index + 1])
      if let stop = Catalog.standard.etcdStop(from: from, to: to) {
        steps[index].etcd.version = stop
      }
    }
    guard var oldest = etcd.values.min(), let release = self.releases.values.max() else {
      return steps
    }
    var first: [ClusterSpec] = []
    while let stop = Catalog.standard.etcdStop(from: oldest, to: Etcd.version(for: steps[0])) {
      var step = wanted
      step.kubernetes.version = release
      step.etcd.version = stop
      first.append(step)
      oldest = stop
    }
    return first + steps
  }
}

/// An etcd binary that a plan installs on a member of a running cluster.
struct EtcdBinaryChange {
  /// The release that the member runs, or else the oldest release of the other members.
  let old: KubernetesVersion
  /// The new release, which may differ from the spec's if the binary comes from a directory.
  let new: KubernetesVersion
  let source: String
}

extension ObservedState {
  var newEtcd: [EtcdBinaryChange] {
    var all: [EtcdBinaryChange] = []
    for host in hosts {
      guard let old = running?.etcd[host.host] ?? running?.etcd.values.min() else { continue }
      for case .binary(let file) in host.desired.map(\.resource) where file.path.hasSuffix("/etcd")
      {
        let known: KubernetesVersion? = file.release.flatMap { KubernetesVersion($0) }
        guard let change = host.changes.first(where: { $0.id == file.id }),
          known != nil || change.action == .update
        else { continue }
        all.append(
          EtcdBinaryChange(old: old, new: known ?? Etcd.version(for: cluster), source: file.source)
        )
      }
    }
    return all
  }
}
