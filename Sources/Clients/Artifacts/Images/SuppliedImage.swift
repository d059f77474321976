// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import Platform
import SystemPackage
package import Values

/// An image archive in one of the user's directories.
package struct SuppliedImage: Sendable, Equatable, Codable {
  /// The archive's absolute path.
  package var path: String
  /// The names of the images in it, sorted.
  package var references: [ImageReference]
  /// Whether the archive is only an OCI image layout, which Docker Engine does not load.
  package var isOCILayout: Bool
  package var digest: Digest
  /// In bytes.
  package var size: Int
}

extension ArtifactSource {
  /// The first directory of this source that cannot be read; nil if there is none.
  ///
  /// An empty source directory is treated as unreadable, because its disk may not be mounted.
  package var unreadDirectory: String? {
    guard case .directory(let directory) = resolved else { return nil }
    guard !Files.names(in: directory).isEmpty else { return directory }
    let parents: [String] =
      [directory] + Architecture.allCases.map { "\(directory)/\($0.rawValue)" }
    return (parents + parents.map { "\($0)/images" }).first { (place: String) -> Bool in
      (Files.isLink(place) || Files.exists(place)) && access(place, R_OK | X_OK) != 0
    }
  }
}

extension ArtifactStore {
  /// Returns the archives for `architecture` in the directories and bundles of `sources`:
  /// `*.tar` in `ARCH/images`, `images`, `ARCH` and the directory itself.
  ///
  /// An archive is read again only after it has changed.
  /// - Throws: `Failure(.artifact)` naming an archive in `images` that cannot be used, or two that
  ///   have the same image.
  package func images(
    for architecture: Architecture,
    release: KubernetesVersion,
    sources: [ArtifactSource],
    progress: ArtifactEventSink = { _ in }
  ) async throws -> [SuppliedImage] {
    var places: [String] = []
    for case .directory(let directory) in try await opened(sources, for: release) {
      places += ["\(directory)/\(architecture.rawValue)", directory]
    }
    var images: [SuppliedImage] = []
    for place in places {
      for name in Self.archives(in: "\(place)/images") {
        try add("\(place)/images/\(name)", to: &images)
      }
    }
    // Other tar files may lie beside the binaries, so a fault there does not stop the command.
    for place in places {
      for name in Self.archives(in: place) where !Self.isOfKubernetes(name, in: place, release) {
        do {
          try add("\(place)/\(name)", to: &images)
        } catch let failure as Failure where failure.kind == .artifact {
          await progress(.note("nodes do not load \(place)/\(name): \(failure.what)"))
        }
      }
    }
    return images
  }

  private static func archives(in directory: String) -> [String] {
    Files.names(in: directory).filter { $0.hasSuffix(".tar") }
  }

  /// Whether the file is an artifact that `ensure` provides, or the image of a component, which
  /// Kubernetes' server archive has beside each binary.
  private static func isOfKubernetes(_ file: String, in place: String, _ release: KubernetesVersion)
    -> Bool
  {
    let name = ArtifactName(rawValue: file)
    guard name.isImage else {
      return Software(ofFile: String(file.dropLast(".tar".count))) == .kubernetes
    }
    let request = ArtifactRequest(version: release, architecture: .amd64, needed: [name])
    return !ArchivedNames.lack(request.version(of: name), at: "\(place)/\(file)")
  }

  private func add(_ path: String, to images: inout [SuppliedImage]) throws {
    let image = try image(at: path)
    // Copies of the same file are not a conflict.
    if images.contains(where: { $0.digest == image.digest }) { return }
    for other in images {
      guard let both = other.references.first(where: image.references.contains) else { continue }
      throw Failure(
        .artifact,
        "two archives have the image \(both)",
        why: "\(other.path)\n\(image.path)",
        remedy: "remove one of them"
      )
    }
    images.append(image)
  }

  private struct Record: Codable {
    var image: SuppliedImage
    var status: FileStatus
  }

  private func image(at path: String) throws -> SuppliedImage {
    let place = "\(cache)/images/\(Digest(of: path).short).json"
    let status = FileStatus(of: path)
    if let bytes = try? Files.read(place),
      let record = try? JSONDecoder().decode(Record.self, from: Data(bytes)),
      record.image.path == path, record.status == status
    {
      return record.image
    }
    guard let status else { throw Failure(.artifact, "cannot read \(path)") }
    let names = try ArchivedNames(of: path)
    let image = SuppliedImage(
      path: path,
      references: names.references,
      isOCILayout: names.isOCILayout,
      digest: try Files.digest(of: path),
      size: status.size
    )
    // Ignore write errors: without the cached record, the next run just reads the archive again.
    try? Files.makeDirectory(place.parentDirectory)
    if let data = try? JSONEncoder().encode(Record(image: image, status: status)) {
      try? Files.write(Array(data), to: place)
    }
    return image
  }
}

/// The names of the images in an archive, as runtimes read them.
///
/// Source: the Docker Image Specification v1.2 (`manifest.json`), the OCI Image Format
/// (`index.json`) and containerd's annotation for full names.
struct ArchivedNames {
  var references: [ImageReference]
  var isOCILayout: Bool

  private static let descriptionLimit = 4 << 20
  private static let annotations = [
    "io.containerd.image.name", "org.opencontainers.image.ref.name",
  ]

  private struct DockerImage: Decodable {
    var names: [String]?

    enum CodingKeys: String, CodingKey { case names = "RepoTags" }
  }

  private struct Index: Decodable {
    struct Entry: Decodable {
      var annotations: [String: String]?
    }

    var manifests: [Entry]
  }

  /// Whether the file at `path` is an archive of other images than `reference`.
  static func lack(_ reference: String, at path: String) -> Bool {
    guard let names = try? Self(of: path) else { return false }
    return !names.references.contains { $0 == ImageReference(reference) }
  }

  /// - Throws: `Failure(.artifact)` naming the file if it is not an archive of named images.
  init(of path: String) throws {
    func fault(_ why: String) -> Failure {
      Failure(
        .artifact,
        "\(path) is not an archive of images",
        why: why,
        remedy: "write it with docker save, ctr images export or skopeo copy, or remove it"
      )
    }
    let names: [String]
    do {
      let files = try TarReader.read(
        ["manifest.json", "index.json"],
        of: path,
        limit: Self.descriptionLimit
      )
      let decoder = JSONDecoder()
      if let manifest = files["manifest.json"] {
        names = try decoder.decode([DockerImage].self, from: Data(manifest)).flatMap {
          $0.names ?? []
        }
        isOCILayout = false
      } else if let index = files["index.json"] {
        names = try decoder.decode(Index.self, from: Data(index)).manifests.compactMap { entry in
          // Skip annotations that hold only a tag instead of a full image name.
          Self.annotations.lazy.compactMap { entry.annotations?[$0] }.first { $0.contains("/") }
        }
        isOCILayout = true
      } else {
        throw TarReader.Fault(description: "it has neither manifest.json nor index.json")
      }
    } catch let error as TarReader.Fault {
      throw fault(error.description)
    } catch {
      throw fault(Failure.reason(of: error))
    }
    references = try Set(
      names.map { name in
        guard let reference = ImageReference(name) else {
          throw fault("'\(TerminalText.escape(String(name.prefix(80))))' is not an image's name")
        }
        return reference
      }
    ).sorted()
    guard !references.isEmpty else {
      throw fault("none of its images has a name, so pods cannot use them")
    }
  }
}
