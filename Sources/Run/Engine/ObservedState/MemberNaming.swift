// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Resources
import Values

/// How a plan identifies binaries that are extracted from published archives.
package enum MemberNaming: Sendable {
  /// By the archive's digest, so that this machine need not fetch the archive.
  case archive
  /// By each binary's own digest, for output that cannot wait for a host to report it.
  ///
  /// This applies to a saved plan, a later upgrade and a rendered script.
  case content
}

extension ArtifactStore {
  /// Returns the binaries in the form that components use, by name.
  func binaryFiles(
    _ stored: [ArtifactName: StoredArtifact],
    naming: MemberNaming,
    progress: @escaping ArtifactEventSink
  ) async throws -> [String: BinaryFile] {
    if naming == .content {
      try await fetchRemote(stored.values.filter(\.isInArchive).map(\.path), progress: progress)
    }
    var files: [String: BinaryFile] = [:]
    for (name, found) in stored {
      var file = BinaryFile(
        digest: found.digest,
        size: found.size,
        source: found.path,
        url: found.urlForHosts
      )
      if naming == .archive, let path = found.member, let archive = found.published {
        let member = ArchiveMember(
          archive: archive,
          path: path,
          architecture: found.architecture,
          isKnown: !found.isInArchive
        )
        file.member = member
        if !member.isKnown { file.digest = member.key }
      } else if found.isInArchive {
        let content = try cachedMember(at: found.path, of: found.published)
        file.digest = content.digest
        file.size = content.size
      }
      file.release = found.release
      // Read the ELF linkage of local files only. For downloads, the result would depend on whether
      // they are already cached.
      if found.url == nil, let elf = ELFLinkage(ofFile: found.path) {
        file.linkage = Linkage(loader: elf.loader, glibc: elf.glibc)
      }
      files[name.rawValue] = file
    }
    return files
  }

  /// Returns the resources of each host, with the digests needed to compare installed binaries.
  func comparable(
    _ desired: [String: [StagedResource]],
    with observed: [String: [ResourceID: Observation]],
    progress: @escaping ArtifactEventSink
  ) async throws -> [String: [StagedResource]] {
    var doubtful: [Binary] = []
    var result: [String: [StagedResource]] = [:]
    for (host, resources) in desired {
      result[host] = resources.mappingBinaries { binary in
        if let settled = binary.comparable(with: observed[host]?[binary.id]) { return settled }
        doubtful.append(binary)
        return binary
      }
    }
    guard !doubtful.isEmpty else { return result }
    let known = try await unpack(doubtful, progress: progress)
    return result.mapValues { resources in resources.mappingBinaries { $0.resolved(by: known) } }
  }

  /// Fetches the archives of binaries whose digest is unknown, and returns each once with its
  /// digest.
  /// - Throws: `Failure` (`artifact`) if an archive cannot be fetched, or has another digest.
  func unpack(_ binaries: [Binary], progress: @escaping ArtifactEventSink) async throws -> [Binary]
  {
    var sources: Set<String> = []
    let unknown: [Binary] = binaries.filter { !$0.isKnown && sources.insert($0.source).inserted }
    try await fetchRemote(unknown.map(\.source), progress: progress)
    return try unknown.map { (binary: Binary) throws -> Binary in
      let content = try cachedMember(at: binary.source, of: binary.member?.archive)
      var known = binary
      known.digest = content.digest
      known.size = content.size
      known.member?.isKnown = true
      return known
    }
  }

  private func cachedMember(at path: String, of archive: Digest?) throws -> StoredArtifact {
    guard let found = cachedFile(at: path), found.published == archive else {
      throw Failure(
        .artifact,
        "\(path) has changed in the cache during this run",
        remedy: "run the command again"
      )
    }
    return found
  }
}

extension [StagedResource] {
  func mappingBinaries(_ transform: (Binary) -> Binary) -> [StagedResource] {
    map { (item: StagedResource) -> StagedResource in
      guard case .binary(let binary) = item.resource else { return item }
      return StagedResource(item.stage, .binary(transform(binary)))
    }
  }
}
