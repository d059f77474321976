// SPDX-License-Identifier: Apache-2.0

package import Artifacts
package import Charts
import Essentials
package import Manifests
import Platform
package import Spec
import Values

/// Reads the objects that a spec names under `manifests`.
package enum ManifestFiles {
  private static let suffixes = [".yaml", ".yml", ".json"]

  /// Returns the objects in the order of `sources`; files of a directory are sorted by name.
  /// - Throws: `Failures` (`invalidInput`) with every error; `Failure` if a download fails.
  package static func read(
    _ sources: [ManifestSource],
    artifacts: ArtifactStore
  ) async throws -> [APIObject] {
    try await read(sources) { try await artifacts.pinnedFile($0, digest: $1) }
  }

  /// Reads the files and directories among `sources`, and skips the URLs.
  package static func readLocal(_ sources: [ManifestSource]) async throws -> [APIObject] {
    try await read(sources) { _, _ in nil }
  }

  private static func read(
    _ sources: [ManifestSource],
    download: (String, Digest) async throws -> [UInt8]?
  ) async throws -> [APIObject] {
    var objects: [APIObject] = []
    var faults: [Failure] = []
    func add(_ bytes: [UInt8], file: String) {
      do throws(Failure) {
        let found = try parse(bytes, file: file)
        objects += found.objects
        faults += found.faults.map { Failure(.invalidInput, $0.description) }
      } catch {
        faults.append(error)
      }
    }
    for source in sources {
      let before = objects.count + faults.count
      let name: String
      switch source {
      case .url(let url, let digest):
        name = url
        guard let bytes = try await download(url, digest) else { continue }
        guard bytes.count <= Limit.manifest.most else {
          throw Failure(.invalidInput, "\(url) is larger than \(Limit.manifest.text)")
        }
        add(bytes, file: url)
      case .path(let path):
        name = path
        do throws(Failure) {
          for file in try files(at: path) {
            add(try content(of: file), file: file)
          }
        } catch {
          faults.append(error)
        }
      }
      // An empty source is an error. Otherwise an unmounted disk or a wrong Git branch would prune
      // all objects that came from it.
      if objects.count + faults.count == before {
        faults.append(
          Failure(
            .invalidInput,
            "spec.manifests names \(name), which has no objects",
            remedy: "to delete the objects that were there, remove it from spec.manifests"
          )
        )
      }
    }
    objects.removeAll(where: \.isUnusedHook)
    faults += duplicates(objects)
    guard faults.isEmpty else { throw Failures(faults) }
    return objects
  }

  /// Returns the file itself, or the manifests in a directory.
  static func files(at path: String) throws(Failure) -> [String] {
    guard let kind = PathKind(at: path) else {
      throw Failure(
        .invalidInput,
        "spec.manifests names \(path), which does not exist",
        remedy: "correct the path; paths are relative to the spec's directory"
      )
    }
    guard kind == .directory else { return [path] }
    let names: [String]
    do {
      names = try FileManager.default.contentsOfDirectory(atPath: path)
    } catch {
      throw Failure(
        .invalidInput,
        "cannot read the directory \(path)",
        why: Failure.reason(of: error)
      )
    }
    let directory = path.hasSuffix("/") ? String(path.dropLast()) : path
    return names.filter { name in suffixes.contains { name.hasSuffix($0) } && !name.hasPrefix(".") }
      .sorted().map { "\(directory)/\($0)" }
      .filter { PathKind(at: $0) != .directory }
  }

  static func content(of file: String) throws(Failure) -> [UInt8] {
    let remedy = "make it readable, or remove it from spec.manifests"
    return try UserFile.bytes(file, limit: .manifest, what: "manifest", remedy: remedy)
  }

  /// Returns an error for each object that appears a second time.
  private static func duplicates(_ objects: [APIObject]) -> [Failure] {
    var first: [String: APIObject] = [:]
    return objects.compactMap { object in
      let key = object.identity
      guard let earlier = first[key] else {
        first[key] = object
        return nil
      }
      return object.failure(
        "is given twice",
        why: "first at \(earlier.text?.position(of: nil) ?? "")"
      )
    }
  }
}

extension ClusterSpec {
  /// Returns the charts with their values; see `Chart.load`.
  package func loadCharts(from store: ArtifactStore, progress: @escaping ArtifactEventSink)
    async throws -> [Chart]
  {
    let sources = artifacts.sources.map(ArtifactSource.init)
    return try await Chart.load(self, artifacts: store, sources: sources, progress: progress)
  }
}
