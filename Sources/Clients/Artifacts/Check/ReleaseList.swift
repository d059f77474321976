// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// A place that lists the releases of a project.
package enum ReleaseList: Sendable, Equatable {
  /// The newest patches of this release's minor, and of the next one.
  case kubernetes(KubernetesVersion)
  case gitHub(project: String, prefix: String)
  /// The tags in this image's repository.
  case image(String)
}

private struct GitReference: Decodable {
  var ref: String
}

extension ArtifactStore {
  /// Returns the names of the releases in `list`; nil if its site does not answer in time.
  ///
  /// GitHub and registries are queried only if `published` is the first source apart from
  /// directories, because a cluster that uses a mirror or a bundle must not cause internet
  /// requests.
  package func announced(in list: ReleaseList, sources: [ArtifactSource], within limit: Duration)
    async -> [String]?
  {
    let sites: [ArtifactSource] = sources.filter { if case .directory = $0 { false } else { true } }
    let download: Download = self.download
    switch list {
    case .kubernetes(let version):
      guard let patch = await announcedPatch(after: version, sources: sites, within: limit)
      else { return nil }
      let first = KubernetesVersion(version.minor.major, version.minor.minor + 1, 0)
      let next = await announcedPatch(after: first, sources: sites, within: limit)
      return [patch, next ?? patch].map(\.description)
    case .gitHub(let project, let prefix):
      guard sites.first == .published else { return nil }
      let url: String = publishedSite.tags(of: project, startingWith: prefix)
      let text: String? = try? await withDeadline(limit) { try await download.text(url).1 }
      let found = try? JSONDecoder().decode([GitReference].self, from: Data((text ?? "").utf8))
      return found?.map { String($0.ref.dropFirst("refs/tags/".count)) }
    case .image(let text):
      guard sites.first == .published, let image = ImageName(text) else { return nil }
      let registry = Registry(RegistryEndpoint(host: image.registry), download: download)
      return try? await withDeadline(limit) { try await registry.tags(of: image.repository) }
    }
  }
}
