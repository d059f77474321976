// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Synchronization
import Values

/// Binaries whose digest tells their version.
enum SimulatedPrograms {
  private static let names = [
    "kube-apiserver", "kubelet", "bridge", "host-local", "loopback", "portmap", "pause.tar",
    "busybox.tar",
  ]

  private static let versions = Mutex<[Digest: KubernetesVersion]>([:])
  private static let known = Memo<[KubernetesVersion], [String: BinaryFile]>()

  /// Returns the binaries for a release of Kubernetes and one of etcd.
  static func binaries(
    _ kubernetes: KubernetesVersion,
    etcd: KubernetesVersion
  ) -> [Architecture: [String: BinaryFile]] {
    [.amd64: known.result(for: [kubernetes, etcd]) { files(kubernetes, etcd) }]
  }

  private static func files(_ kubernetes: KubernetesVersion, _ etcd: KubernetesVersion) -> [String:
    BinaryFile]
  {
    let all = names.map { ($0, kubernetes) } + [("etcd", etcd)]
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
enum SimulatedStamp {
  static func of(_ unit: Resources.Unit, in desired: [Resource]) -> String {
    unit.stamp(HostScript.fingerprints(of: desired.filter { unit.dependsOn.contains($0.id) }))
  }
}
