// SPDX-License-Identifier: Apache-2.0

import Platform
package import Spec
import Values

/// Finds the unencrypted secret files of a spec that git tracks, or would add.
package enum SecretsInGit {
  /// The paths of `cluster` must be absolute.
  package static func warnings(for cluster: ClusterSpec) async -> [String] {
    var warnings: [String] = []
    for (path, suffix) in places(in: cluster) {
      guard let real = RealPath.of(path), let slash = real.lastIndex(of: "/"),
        let checkout = GitCheckout(containing: String(real[..<slash]))
      else { continue }
      for file in await checkout.unignoredFiles(at: String(real[slash...].dropFirst()))
      where file.path.hasSuffix(suffix) && !SpecFile.isEncrypted(at: file.path) {
        warnings.append(
          file.isTracked
            ? "git tracks the secret \(file.path); run `git rm --cached \(Shell.quote(file.path))`, "
              + "add the file to .gitignore, and replace the secret if others have the commit"
            : "git would add the secret \(file.path); add the file to .gitignore"
        )
      }
    }
    return warnings.distinct
  }

  /// Returns files and directories, each with the suffix of the files there that are secret.
  private static func places(in cluster: ClusterSpec) -> [(path: String, suffix: String)] {
    let hosts: [HostSpec] = cluster.hosts + cluster.openGroups.map(\.template)
    var files: [String?] = [
      cluster.network.httpProxy?.login?.passwordFile, cluster.maintenance.service?.identityFile,
      cluster.maintenance.service?.passphraseFile, cluster.offsite?.credentialsFile,
    ]
    for registry in cluster.registries { files.append(registry.login?.passwordFile) }
    for host in hosts {
      files.append(host.ssh?.identityFile)
      for file in host.system.files where file.isSecret { files.append(file.from) }
    }
    var objects: [String] = []
    for case .path(let path) in cluster.manifests { objects.append(path) }
    for chart in cluster.charts {
      files.append(chart.login?.passwordFile)
      for case .file(let path) in chart.values { objects.append(path) }
    }
    let keys: [String?] = [
      cluster.pki.userAuthorities, cluster.controlPlane.eks?.hybrid?.certificates,
    ]
    var places: [(path: String, suffix: String)] = []
    // With an agent, `identityFile` may name a public key.
    for case let path? in files.distinct where !path.hasSuffix(".pub") { places.append((path, "")) }
    for case let path? in keys { places.append((path, ".key")) }
    for path in objects { places.append((path, ".secret.yaml")) }
    return places
  }
}
