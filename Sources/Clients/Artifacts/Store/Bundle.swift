// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// A tar archive with everything that hosts need, for air-gapped sites.
///
/// It has the binaries as `RELEASE/ARCH/NAME`, image archives as `RELEASE/ARCH/images/NAME`, charts and
/// Helm, and a list with their digests.
struct Bundle: Sendable {
  /// The bundle's absolute path.
  let path: String
  /// The digest that the spec expects of the bundle.
  ///
  /// The checksums in its `contents.json` detect corruption, but not tampering.
  private let digest: Digest?

  /// `path` may end with `@sha256:HEX`.
  init(path: String) { (self.path, digest) = Digest.split(from: path) }

  private struct Item: Codable {
    var path: String
    var digest: Digest
  }

  private static let list = "contents.json"

  /// Writes the bundle; `files` maps each path in the bundle to a file on this machine.
  func write(_ files: [String: String], work: String) async throws {
    let directory = "\(work)/bundle-\(getpid())"
    try Files.remove(directory)
    var items: [Item] = []
    for (name, source) in files.sorted(by: { $0.key < $1.key }) {
      try Files.makeDirectory("\(directory)/\(name)".parentDirectory)
      try Files.link("\(directory)/\(name)", to: source)
      items.append(Item(path: name, digest: try Files.digest(of: source)))
    }
    try Files.write(Array(try JSONEncoder().encode(items)), to: "\(directory)/\(Self.list)")
    _ = try await Tool.output(
      "tar",
      ["-chf", "\(path).part", "-C", directory, Self.list]
        + Files.names(in: directory)
        .filter { $0 != Self.list },
      purpose: "packing \(path)"
    )
    try Files.remove(directory)
    try Files.settle("\(path).part", at: path)
  }

  /// Unpacks the bundle below `cache`, unless that has been done, and returns the directory.
  /// - Throws: `Failure(.artifact)` if it is not a bundle, or a file in it is damaged.
  func unpacked(in cache: String) async throws -> String {
    guard let status = FileStatus(of: path) else {
      throw Failure(.artifact, "cannot read the bundle \(path)", remedy: "correct its path")
    }
    let place = "\(cache)/bundles/\(Digest(of: path).short)"
    let directory = "\(place)/\(status.size)-\(status.modified)" + (digest.map { "-\($0)" } ?? "")
    if Files.exists(directory) { return directory }
    if let digest, case let found = try Files.digest(of: path), found != digest {
      throw Failure(
        .artifact,
        "the bundle \(path) is not the one that the spec names",
        why: "its digest is sha256:\(found)",
        remedy:
          "copy it again; only if you have written a new bundle, change the digest in the spec"
      )
    }
    // Delete the unpacked copies of earlier versions of this bundle.
    try Files.remove(place)
    let part = "\(place)/part"
    try Files.makeDirectory(part)
    do {
      _ = try await Tool.output(
        "tar",
        ["-xf", path, "-C", part, "--no-same-owner"],
        purpose: "unpacking \(path)"
      )
    } catch let failure as Failure {
      try Files.remove(place)
      // Unpacking also fails on a full disk, so check whether the archive is at fault.
      do { _ = try TarReader.read([], of: path, limit: 0) } catch is TarReader.Fault {
        throw Failure(
          .artifact,
          "the bundle \(path) is incomplete or damaged",
          remedy: "copy it again"
        )
      }
      throw failure
    }
    try check(part)
    try Files.settle(part, at: directory)
    return directory
  }

  /// Checks that the unpacked files exactly match the bundle's list of contents.
  private func check(_ directory: String) throws {
    func fault(_ why: String) -> Failure {
      Failure(.artifact, "the bundle \(path) is damaged", why: why, remedy: "copy it again")
    }
    guard let bytes = try? Files.read("\(directory)/\(Self.list)"),
      let items = try? JSONDecoder().decode([Item].self, from: Data(bytes))
    else { throw fault("it has no list of contents") }
    let listed = Set(items.map(\.path) + [Self.list])
    let found = try FileManager.default.subpathsOfDirectory(atPath: directory)
      .filter {
        FileStatus(of: "\(directory)/\($0)") != nil || Files.isLink("\(directory)/\($0)")
      }
    guard Set(found) == listed, !found.contains(where: { Files.isLink("\(directory)/\($0)") })
    else { throw fault("its files do not match its list of contents") }
    for item in items where try Files.digest(of: "\(directory)/\(item.path)") != item.digest {
      throw fault("\(item.path) does not match its listed digest")
    }
  }
}

extension ArtifactStore {
  /// Writes a bundle with binaries and image archives of one release.
  ///
  /// `others` adds files: it maps the relative path that each would have in a directory source to
  /// its path on this machine.
  package func bundle(
    _ files: [Architecture: (stored: [StoredArtifact], images: [SuppliedImage])],
    others: [String: String] = [:],
    release: KubernetesVersion,
    to path: String
  ) async throws {
    var contents: [String: String] = [:]
    for (name, source) in others { contents["\(release)/\(name)"] = source }
    for (architecture, found) in files {
      let directory = "\(release)/\(architecture.rawValue)"
      for artifact in found.stored {
        contents["\(directory)/\(artifact.name.rawValue)"] = artifact.path
      }
      for image in found.images {
        let name = image.references.first?.fileName ?? image.digest.short
        contents["\(directory)/images/\(name).tar"] = image.path
      }
    }
    try await Bundle(path: path.absolutePath).write(contents, work: "\(cache)/work")
  }

  /// Returns the sources with each bundle unpacked and replaced by its directory.
  func opened(_ sources: [ArtifactSource], for release: KubernetesVersion) async throws
    -> [ArtifactSource]
  {
    var opened: [ArtifactSource] = []
    for source in sources {
      guard case .bundle(let path) = source else {
        opened.append(source.resolved)
        continue
      }
      let directory = try await Bundle(path: path.absolutePath).unpacked(in: cache)
      opened.append(.directory("\(directory)/\(release)"))
    }
    return opened
  }

  /// Returns the releases that a bundle has.
  func releases(inBundle path: String) async throws -> [KubernetesVersion] {
    Files.names(in: try await Bundle(path: path.absolutePath).unpacked(in: cache))
      .compactMap(KubernetesVersion.init)
  }
}
