// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Synchronization
import Values

/// What the sources of binaries answer.
package enum SimulatedSources: String, Sendable, CaseIterable {
  case complete = "have everything"
  case partial = "lack the optional programs"
  case down = "are down"
}

/// Binaries whose digest tells their version.
enum SimulatedBinaries {
  private static let names = [
    "kube-apiserver", "kubelet", "bridge", "host-local", "loopback", "portmap", "pause.tar",
    "busybox.tar",
  ]

  private static let optional = ["etcdctl", "etcdutl", "pause.tar", "busybox.tar"]
  private static let versions = Mutex<[Digest: KubernetesVersion]>([:])
  private static let known = Memo<[KubernetesVersion], [String: BinaryFile]>()

  /// Returns the binaries for a release of Kubernetes and one of etcd.
  static func binaries(
    _ kubernetes: KubernetesVersion,
    etcd: KubernetesVersion,
    from sources: SimulatedSources
  ) throws -> [Architecture: [String: BinaryFile]] {
    let all = known.result(for: [kubernetes, etcd]) { files(kubernetes, etcd) }
    switch sources {
    case .complete: return [.amd64: all]
    case .partial: return [.amd64: all.filter { !optional.contains($0.key) }]
    case .down: throw Failure(.artifact, "no source answers", remedy: "add a mirror")
    }
  }

  private static func files(_ kubernetes: KubernetesVersion, _ etcd: KubernetesVersion) -> [String:
    BinaryFile]
  {
    let all = names.map { ($0, kubernetes) } + ["etcd", "etcdctl", "etcdutl"].map { ($0, etcd) }
    let files = all.map { name, version in
      let digest = Digest(of: "\(name) \(version)")
      versions.withLock { $0[digest] = version }
      let url = "https://nowhere.invalid/\(name)"
      return (name, BinaryFile(digest: digest, size: 1, source: "/nowhere", url: url))
    }
    return Dictionary(uniqueKeysWithValues: files)
  }

  static func version(of binary: Digest?) -> KubernetesVersion? {
    binary.flatMap { digest in versions.withLock { $0[digest] } }
  }
}

/// The digest that a host keeps after it started a unit.
enum SimulatedConfigHash {
  static func of(_ unit: Resources.Unit, in desired: [Resource]) -> String {
    unit.configHash(HostScript.fingerprints(of: desired.filter { unit.dependsOn.contains($0.id) }))
  }
}
