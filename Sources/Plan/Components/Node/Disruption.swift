// SPDX-License-Identifier: Apache-2.0

package import Resources

/// The effect of a node change on the node's pods.
///
/// A plan drains the node, or warns.
package enum Disruption: Sendable {
  /// The kubelet gets a new release. A new minor needs a drain, and a patch does not.
  ///
  /// Source: kubernetes.io, version skew policy.
  case kubeletRelease
  /// The kubelet may reject some of its pods.
  case podLimit
  /// All pods are terminated, for example after an upgrade of the distribution to cgroup version 2.
  case cgroupDriver
  /// The kubelet no longer reads the manifests of its static pods.
  case staticPods
  /// The container runtime restarts all containers.
  case runtimeMinor
  /// Docker restarts with the host's own settings, which may lack `live-restore`.
  case runtimeRestart
  /// Upstream containerd replaces the host's containerd.
  case runtimeSource
  /// The kubelet assigns CPUs, memory or cgroups to pods in another way.
  case resourceManagers
  /// The directory of the runtime or the kubelet moves to another file system.
  case storage
  /// The binaries of a sandbox are replaced or removed.
  case sandbox
  /// The host stops being a node.
  case lostRole
  /// The state of the runtime, the kubelet and the pod network is discarded.
  case rebuild

  /// The fields of the kubelet's configuration that disrupt pods, unless they are set for the first
  /// time.
  fileprivate static let kubeletFields: [(name: String, effect: Self)] = [
    ("cgroupDriver", .cgroupDriver), ("staticPodPath", .staticPods),
  ]
}

extension Change {
  package var disruptions: [Disruption] {
    let marks: [(isSet: Bool, effect: Disruption)] = [
      (staleState != nil, .resourceManagers), (changesPodLimit, .podLimit), (isRebuild, .rebuild),
      (endsPods, .storage), (stopsContainers, .runtimeRestart),
    ]
    return marks.filter(\.isSet).map(\.effect) + ofResource
  }

  private var ofResource: [Disruption] {
    switch (id.kind, action) {
    case (Binary.kind, .update) where id.name.hasSuffix("/\(Kubelet.name)"): [.kubeletRelease]
    case (Package.kind, .update) where id.name == CRIO.packageName: [.runtimeMinor]
    case (Binary.kind, .create) where id == UpstreamContainerd.daemon: [.runtimeSource]
    case (UnpackedArchive.kind, .update), (UnpackedArchive.kind, .remove): [.sandbox]
    case (Unit.kind, .remove) where id.name == "\(Kubelet.name).service": [.lostRole]
    case (File.kind, .update) where id.name.hasSuffix("/kubelet/config.yaml"):
      Disruption.kubeletFields.filter { contents?.changes($0.name) == true }.map(\.effect)
    default: []
    }
  }
}

extension ContentChange {
  /// Whether an existing top-level field of a YAML file is changed or removed.
  fileprivate func changes(_ field: String) -> Bool {
    func value(in file: [UInt8]) -> String? {
      let start = Array("\(field): ".utf8)
      let comment = Array(KubeletConfiguration.fromRuntime.utf8)
      let lines: [ArraySlice<UInt8>] = file.split(separator: 0x0A)
      let line = lines.map { $0.starts(with: comment) ? $0.dropFirst(comment.count) : $0 }
        .first { $0.starts(with: start) }
      // kubeadm writes strings unquoted.
      let value = line?.dropFirst(start.count).filter { $0 != 0x22 }
      return value.map { String(decoding: $0, as: UTF8.self) }
    }
    return old.flatMap(value).map { $0 != value(in: new) } ?? false
  }
}
