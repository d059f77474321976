// SPDX-License-Identifier: Apache-2.0

import Values

extension ArtifactDownloader {
  /// A download site's metadata for a file.
  struct RemoteMetadata: Sendable {
    let release: DownloadSite.Release
    let expectation: Download.Expectation
    /// The file's size; nil if this machine must download the file itself, or if the site does not
    /// report it.
    let size: Int?
  }

  /// Fetches the metadata of all files concurrently, because the responses are small and an
  /// unreachable site then costs only one timeout.
  func offers(of releases: [DownloadSite.Release], _ request: ArtifactRequest) async throws
    -> [RemoteMetadata]
  {
    try await withThrowingTaskGroup(of: RemoteMetadata.self, returning: [RemoteMetadata].self) {
      group in
      for release in releases { group.addTask { try await self.offer(of: release, request) } }
      var answers: [RemoteMetadata] = []
      for try await answer in group { answers.append(answer) }
      return answers.sorted { $0.release.url < $1.release.url }
    }
  }

  func offer(of release: DownloadSite.Release, _ request: ArtifactRequest) async throws
    -> RemoteMetadata
  {
    async let asked = remoteSize(of: release, request)
    let expectation = try await download.requirement(of: release)
    let size = try await asked
    return RemoteMetadata(release: release, expectation: expectation, size: size)
  }

  private func remoteSize(of release: DownloadSite.Release, _ request: ArtifactRequest)
    async throws -> Int?
  {
    guard request.needs == .digests, !release.isBzip2, let name = release.names.first, !name.isImage
    else {
      return nil
    }
    return try await download.size(of: release.url)
  }

  /// Returns the details that hosts need to download the binaries; nothing if this machine must
  /// fetch them.
  func remoteFiles(of offer: RemoteMetadata, _ request: ArtifactRequest) -> [RemoteFile] {
    guard let size = offer.size, let digest = offer.expectation.sha256 else { return [] }
    let release = offer.release
    return release.names.map { name -> RemoteFile in
      let url: String = release.members[name].map { "\(release.url)#\($0)" } ?? release.url
      return RemoteFile(
        StoredArtifact(
          name: name,
          version: request.version(of: name),
          architecture: request.architecture,
          digest: digest,
          size: size / release.names.count,
          path: artifactCache.cachedPath(name, request, source),
          source: source.label,
          url: url,
          published: digest
        )
      )
    }
  }
}
