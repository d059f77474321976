// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

extension DownloadSite {
  /// Returns every file that a cluster of a supported minor version can need, each once.
  ///
  /// Kubernetes itself is represented by the first release of each minor, and by the releases that
  /// the catalog names. The default versions of earlier Kubewright releases are included if their
  /// digests are pinned.
  func releasesOfCatalog(for architecture: Architecture) -> [Release] {
    let catalog = Catalog.standard
    let versions =
      catalog.minors.map { KubernetesVersion($0.major, $0.minor, 0) }
      + [catalog.proven, catalog.newest]
    var needed: [ArtifactName] = ArtifactName.hostBinaries.filter { !$0.isImage }
    needed += [.kubectl, .kubeadm]
    // The other projects publish all their files in one download.
    for software in Software.allCases where !needed.contains(where: { $0.software == software }) {
      let upstream: Upstream = software.upstream
      guard upstream.onlyArchitecture ?? architecture == architecture else { continue }
      needed += upstream.files.prefix(1).map(ArtifactName.init(rawValue:))
    }
    var seen: Set<String> = []
    return versions.flatMap { version -> [Release] in
      let request = ArtifactRequest(version: version, architecture: architecture, needed: needed)
      let previous: [Release] = request.previous.flatMap { releases(of: $0.needed, $0) }
      return releases(of: request.needed, request) + previous.filter { $0.pin != nil }
    }.filter { seen.insert($0.url).inserted }
      + OperatorMachine.System.allCases.map {
        release(of: .helm, for: OperatorMachine(system: $0, architecture: architecture))
      }
  }
}

/// An image reference, split into the parts that the registry API needs.
struct ImageName: Sendable, Equatable {
  /// The name as it was written.
  let text: String
  let registry: String
  let repository: String
  /// The digest if the name has one, or else the tag.
  let reference: String

  /// Parses `NAME`, `NAME:TAG` or either with `@sha256:DIGEST`; returns nil for anything else.
  init?(_ text: String) {
    let parts = text.split(separator: "@sha256:", omittingEmptySubsequences: false).map(String.init)
    let digest = parts.count == 2 ? Digest(hex: parts[1]) : nil
    guard parts.count == 1 || digest != nil, let name = ImageReference(parts[0])?.description,
      let slash = name.firstIndex(of: "/"), let colon = name.lastIndex(of: ":")
    else { return nil }
    self.text = text
    registry = String(name[..<slash])
    repository = String(name[slash..<colon].dropFirst())
    reference = digest.map { "sha256:\($0)" } ?? String(name[colon...].dropFirst())
  }
}
