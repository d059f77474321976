// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import Values

/// The user's own binaries and images, which are used in place; only their records are cached.
extension ArtifactCache {
  /// Returns the paths at which the user's files may be; nil for sources whose files are cached.
  func candidates(
    _ name: ArtifactName,
    _ request: ArtifactRequest,
    _ source: ArtifactSource
  ) -> [String]? {
    switch source {
    case .directory(let directory):
      [
        "\(directory)/\(request.architecture.rawValue)/\(name.rawValue)",
        "\(directory)/\(name.rawValue)",
      ] + (request.takesAMD64(name) ? ["\(directory)/amd64/\(name.rawValue)"] : [])
    case .own(let path): name == .kubewright ? [path] : []
    case .published, .mirror, .build, .bundle: nil
    }
  }

  /// Returns the user's file, unless it is for another architecture or release of Kubernetes.
  func inPlace(
    _ name: ArtifactName,
    _ request: ArtifactRequest,
    _ source: ArtifactSource,
    records: Bool
  ) -> StoredArtifact? {
    guard let record = described(name, request, source, records: records),
      record.otherRelease(than: request) == nil
    else { return nil }
    var artifact: StoredArtifact = record.artifact
    if record.etcdReleases?.count == 1 { artifact.release = record.etcdReleases?.first }
    return artifact
  }

  /// Whether `source` has a user-provided file that no run has used for this release yet.
  func hasNew(_ name: ArtifactName, _ request: ArtifactRequest, in source: ArtifactSource) -> Bool {
    for name in request.files(providing: name) {
      guard let file = file(name, request, source) else { continue }
      return record(at: cachedPath(name, request, source))?.artifact.path != file.path
    }
    return false
  }

  /// Returns the path and release of the user's file, if it is from a different Kubernetes release.
  func otherRelease(
    of name: ArtifactName,
    _ request: ArtifactRequest,
    in source: ArtifactSource
  ) -> String? {
    guard name.software == .kubernetes else { return nil }
    let records = request.files(providing: name).compactMap {
      described($0, request, source, records: true)
    }
    guard let record = records.first else { return nil }
    return record.otherRelease(than: request).map {
      "\(record.artifact.path) is \($0), not \(request.version)"
    }
  }

  /// Returns why the user's files of that name cannot be used.
  func faults(
    of name: ArtifactName,
    _ request: ArtifactRequest,
    in source: ArtifactSource
  ) -> [Failure] {
    guard !name.isArchive else { return [] }
    if let other = otherRelease(of: name, request, in: source) {
      return [Failure(.artifact, other)]
    }
    let paths = request.files(providing: name).flatMap { candidates($0, request, source) ?? [] }
    return paths.compactMap { path in
      guard FileStatus(of: path) != nil else { return nil }
      do {
        try request.check(path, as: name)
        return nil
      } catch {
        return error as? Failure
      }
    }
  }

  /// Returns a reason for each other architecture whose subdirectory has some of `names`, and one
  /// for the names that `source` does not have at all.
  func absences(
    of names: [ArtifactName],
    _ request: ArtifactRequest,
    in source: ArtifactSource
  ) -> [String] {
    func list(_ names: [ArtifactName]) -> String { names.map(\.rawValue).joined(separator: ", ") }
    var absent: [ArtifactName] = names
    var reasons: [String] = []
    for other in Architecture.allCases where other != request.architecture {
      guard case .directory(let directory) = source else { break }
      let found: [ArtifactName] = names.filter { name in
        request.files(providing: name).contains {
          Files.exists("\(directory)/\(other.rawValue)/\($0.rawValue)")
        }
      }
      if found.isEmpty { continue }
      absent.removeAll(where: found.contains)
      reasons.append(
        "\(source.label) has \(list(found)) for \(other.rawValue), not for "
          + request.architecture.rawValue
      )
    }
    return reasons + (absent.isEmpty ? [] : ["\(source.label) has no \(list(absent))"])
  }

  /// Returns the first of the candidates that the hosts can use.
  private func file(
    _ name: ArtifactName,
    _ request: ArtifactRequest,
    _ source: ArtifactSource
  ) -> (path: String, status: FileStatus, architecture: Architecture)? {
    for path in candidates(name, request, source) ?? [] {
      guard let status = FileStatus(of: path) else { continue }
      if name.isImage, ArchivedNames.lack(request.version(of: name), at: path) { continue }
      if name.isArchive { return (path, status, request.architecture) }
      if let found = try? request.check(path, as: name) { return (path, status, found) }
    }
    return nil
  }

  /// Returns the record of the user's file; it reads the file only if that has changed.
  private func described(
    _ name: ArtifactName,
    _ request: ArtifactRequest,
    _ source: ArtifactSource,
    records: Bool
  ) -> Record? {
    guard let file = file(name, request, source) else { return nil }
    let cached = cachedPath(name, request, source)
    let hasRelease = name.software == .kubernetes || name == .etcd
    if let record = record(at: cached), record.artifact.path == file.path,
      record.status == file.status, (record.releases ?? record.etcdReleases) != nil || !hasRelease
    {
      return record
    }
    // Load only the binaries that must be scanned for their version; archives may be larger than
    // memory.
    let bytes = hasRelease ? try? Files.read(file.path) : nil
    guard let digest = bytes.map({ Digest(of: $0) }) ?? (try? Files.digest(of: file.path))
    else { return nil }
    var record = Record(
      artifact: StoredArtifact(
        name: name,
        version: request.version(of: name),
        architecture: file.architecture,
        digest: digest,
        size: file.status.size,
        path: file.path,
        source: source.label
      ),
      status: file.status,
      releases: name == .etcd ? nil : bytes.map { EmbeddedVersion.all(in: $0) },
      etcdReleases: name == .etcd ? bytes.map { EtcdRelease(bytes: $0).all } : nil
    )
    if let other = record.otherRelease(than: request) { record.artifact.version = "\(other)" }
    guard records else { return record }
    // Ignore write errors: without the cached record, the next run just reads the file again.
    try? Files.makeDirectory(cached.parentDirectory)
    try? write(record, beside: cached)
    return record
  }
}

extension ArtifactCache.Record {
  /// Returns the Kubernetes version embedded in the binary, if it is not the requested one.
  ///
  /// A binary without an embedded version is assumed to match. Any etcd version is accepted here,
  /// because the members may already run it, which only a plan can determine.
  fileprivate func otherRelease(than request: ArtifactRequest) -> KubernetesVersion? {
    releases?.contains(request.version) == true ? nil : releases?.last
  }
}
