// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import Platform
import Values

/// The cached binaries and images, `programs/RELEASE/ARCH/SOURCE/NAME`, each with a record beside
/// it.
///
/// There is a record for each file instead of one index: two runs cannot overwrite each other's
/// entries, and a damaged record affects one file.
struct ArtifactCache: Sendable {
  /// `programs` in the cache.
  let directory: String

  /// A file's metadata, with the size and modification time that it had when it was recorded.
  struct Record: Codable {
    var artifact: StoredArtifact
    var status: FileStatus
    /// The versions embedded in a user-provided Kubernetes binary; nil if it has not been scanned.
    var releases: [KubernetesVersion]?
    /// The versions embedded in a user-provided etcd binary.
    var etcdReleases: [KubernetesVersion]?
  }

  /// Returns the file of this name from `source`; nil if it is missing or damaged.
  ///
  /// The content is read only if the file's size or modification time differ from the record. A
  /// file that does not match its record is removed. The record's own modification time tracks when
  /// the file was last used. Unless `records` is false, finding a user-provided file writes its
  /// record, which marks it as used.
  func find(
    file name: ArtifactName,
    _ request: ArtifactRequest,
    from source: ArtifactSource,
    records: Bool
  ) -> StoredArtifact? {
    if candidates(name, request, source) != nil {
      return inPlace(name, request, source, records: records)
    }
    let path = cachedPath(name, request, source)
    guard var record = record(at: path), let status = FileStatus(of: path) else {
      return request.needs == .digests ? RemoteFile(at: path)?.artifact : nil
    }
    // The cache may have moved, with the user's home for example.
    record.artifact.path = path
    if status == record.status {
      utimes(path + ".json", nil)
      return record.artifact
    }
    guard status.size == record.artifact.size,
      (try? Files.digest(of: path)) == record.artifact.digest
    else {
      try? Files.remove(path)
      try? Files.remove(path + ".json")
      return nil
    }
    try? write(Record(artifact: record.artifact, status: status), beside: path)
    return record.artifact
  }

  /// Moves the file at `temporary` into the cache.
  /// - Throws: `Failure(.artifact)` if it is not a binary for the architecture.
  func put(
    _ temporary: String,
    as name: ArtifactName,
    _ request: ArtifactRequest,
    from source: ArtifactSource,
    version: String,
    url: String? = nil,
    published: Digest? = nil,
    verified: Digest? = nil
  ) throws -> StoredArtifact {
    let path = cachedPath(name, request, source)
    return try put(
      temporary,
      as: StoredArtifact(
        name: name,
        version: version,
        architecture: request.architecture,
        digest: Digest(of: ""),
        size: 0,
        path: path,
        source: source.label,
        url: url,
        published: published
      ),
      verified: verified
    )
  }

  /// Moves the file at `temporary` to `artifact.path`, and returns `artifact` with the file's
  /// digest and size.
  ///
  /// `verified` is the digest that the caller has just computed from this file.
  func put(_ temporary: String, as artifact: StoredArtifact, verified: Digest? = nil) throws
    -> StoredArtifact
  {
    var artifact = artifact
    let name = artifact.name
    let path = artifact.path
    let remote = RemoteFile(at: artifact.path)
    artifact.digest = try verified ?? Files.digest(of: temporary)
    do {
      let archive: Digest? = artifact.member == nil ? nil : artifact.published
      try remote?.require(archive ?? artifact.digest)
    } catch {
      try Files.remove(temporary)
      throw error
    }
    if !name.isArchive { try ELFHeader.check(temporary, is: artifact.architecture, name: name) }
    try Files.makeDirectory(path.parentDirectory)
    guard chmod(temporary, name.isArchive ? 0o644 : 0o755) == 0 else {
      throw Failure(.state, "cannot set the mode of \(temporary)")
    }
    // Remove the record first and write it last. A file without a record counts as missing, so it
    // is safe if the run is killed in between.
    try Files.remove(path + ".json")
    try Files.settle(temporary, at: path)
    guard let status = FileStatus(of: path) else {
      throw Failure(.state, "\(path) disappeared while it was added to the cache")
    }
    artifact.size = status.size
    try write(Record(artifact: artifact, status: status), beside: path)
    try remote?.remove()
    return artifact
  }

  /// Returns all artifacts by path, except those whose file or record is missing or damaged.
  func list() -> [StoredArtifact] {
    var found: [StoredArtifact] = []
    for release in Files.names(in: directory) {
      for architecture in Files.names(in: "\(directory)/\(release)") {
        for source in Files.names(in: "\(directory)/\(release)/\(architecture)") {
          let place = "\(directory)/\(release)/\(architecture)/\(source)"
          for file in Files.names(in: place) where file.hasSuffix(".json") {
            let path = "\(place)/\(file.dropLast(".json".count))"
            guard var artifact = record(at: path)?.artifact else { continue }
            if FileStatus(of: path) != nil { artifact.path = path }
            if FileStatus(of: artifact.path) != nil { found.append(artifact) }
          }
        }
      }
    }
    return found
  }

  /// Returns the artifacts that nobody has used since `date`, without the user's own files.
  func unused(since date: Date) -> [StoredArtifact] {
    list().filter { artifact in
      guard artifact.path.hasPrefix(directory + "/"),
        let use = FileStatus(of: artifact.path + ".json")
      else { return false }
      return Double(use.modified) / 1e9 < date.timeIntervalSince1970
    }
  }

  /// Removes the file of an artifact, its record, and the directories that become empty.
  func remove(_ artifact: StoredArtifact) throws {
    try Files.remove(artifact.path + ".json")
    try Files.remove(artifact.path)
    var place = artifact.path.parentDirectory
    while place != directory, rmdir(place) == 0 { place = place.parentDirectory }
  }

  func cachedPath(
    _ name: ArtifactName,
    _ request: ArtifactRequest,
    _ source: ArtifactSource
  ) -> String {
    let version = request.version(of: name)
    let release: String =
      name.software.map { ($0.upstream.cachePrefix ?? "\($0.rawValue)-") + version }
      ?? version.fileNameSafe
    return
      "\(directory)/\(release)/\(request.architecture.rawValue)/\(source.directoryName)/\(name.rawValue)"
  }

  func record(at path: String) -> Record? {
    guard let bytes = try? Files.read(path + ".json") else { return nil }
    return try? JSONDecoder().decode(Record.self, from: Data(bytes))
  }

  func write(_ record: Record, beside path: String) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let data: Data
    do {
      data = try encoder.encode(record)
    } catch {
      throw Failure(.internalError, "cannot encode the record of \(path)", why: "\(error)")
    }
    try Files.write(Array(data), to: path + ".json")
  }
}

extension String {
  /// The text as a safe file name, with special path characters replaced by underscores.
  var fileNameSafe: String {
    let safe = String(
      map { $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) ? $0 : "_" }
    )
    return safe.hasPrefix(".") ? "_" + safe : safe
  }
}
