// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
package import Values

/// An image of CoreDNS for lab hosts, which reach no registry.
///
/// It is tagged with the CoreDNS image name of every minor, so that clusters are installed in the
/// usual way.
package struct CoreDNSImage: Sendable {
  /// The CoreDNS release, which is also on conda-forge and works with every Kubernetes minor.
  ///
  /// It can watch Endpoints or either API version of EndpointSlices.
  static let version = "1.8.4"

  package let architecture: Architecture
  let path: String

  /// Describes the archive in `directory`, which is a source of artifacts.
  package init(for architecture: Architecture, in directory: String) {
    self.architecture = architecture
    path = "\(directory)/\(architecture.rawValue)/images/coredns.tar"
  }

  package var exists: Bool { Files.exists(path) }

  /// Whether the archive has this CoreDNS release, tagged with the image names of all minors.
  package var isCurrent: Bool { exists && (try? Files.read(markPath)) == Self.mark }

  private var markPath: String { "\(path).source" }
  private static let mark = Array(([version] + references).joined(separator: "\n").utf8)
  private static let references = Set(
    Catalog.standard.minors.map { Catalog.standard.fact(.coreDNSImage, at: $0) }
  ).sorted()

  /// The architecture of the binary, and its user as in CoreDNS's Dockerfile.
  ///
  /// No binary is published for 32-bit x86, so such lab hosts run the amd64 binary on their 64-bit
  /// kernel. They are switches with old Kubernetes versions, whose CoreDNS images run as root.
  fileprivate var process: (architecture: Architecture, user: String?) {
    architecture == .x86 ? (.amd64, nil) : (architecture, "65532:65532")
  }

  fileprivate func write(binary: [UInt8]) throws {
    let archive = ImageArchive(
      references: Self.references,
      architecture: architecture,
      user: process.user,
      entrypoint: ["/coredns"],
      entries: [
        Tar.Entry(
          path: "coredns",
          mode: 0o755,
          content: .file(binary),
          bindsLowPorts: process.user != nil
        )
      ]
    )
    try Files.makeDirectory(path.parentDirectory)
    try Files.write(try archive.bytes(), to: path)
    try Files.write(Self.mark, to: markPath)
  }
}

extension ArtifactStore {
  /// Writes the archive, with the published binary or else with conda-forge's.
  /// - Returns: why neither is available; nil if the archive is written.
  /// - Throws: `Failure(.artifact)` if the download does not match its digest.
  package func make(_ image: CoreDNSImage, progress: @escaping ArtifactEventSink) async throws
    -> String?
  {
    let architecture = image.process.architecture
    let binary = "\(cache)/coredns/\(CoreDNSImage.version)/\(architecture.rawValue)/coredns"
    let release = publishedSite.coreDNS(for: architecture)
    let site = try downloader(for: .published, progress: progress)
    return try await CacheLock.hold(cache, progress: progress) { () async throws -> String? in
      if image.isCurrent { return nil }
      if !Files.exists(binary),
        let first = try await site?.fetchBinary(of: release, to: binary),
        let second = try await fetchFromCondaForge(for: architecture, to: binary)
      {
        return "\(first)\n\(second)"
      }
      try image.write(binary: try Files.read(binary))
      return nil
    }
  }

  /// Puts CoreDNS at `target`, or returns why it cannot.
  private func fetchFromCondaForge(for architecture: Architecture, to target: String) async throws
    -> String?
  {
    guard architecture == .amd64, Tool.path(of: "micromamba") != nil else {
      return "conda-forge's binary needs micromamba and x86 hosts"
    }
    let prefix = "\(cache)/work/conda-forge"
    try Files.remove(prefix)
    defer { try? Files.remove(prefix) }
    do {
      _ = try await Tool.output(
        "micromamba",
        [
          "create", "--quiet", "--yes", "--no-deps", "--always-copy", "--channel", "conda-forge",
          "--platform", "linux-64", "--prefix", prefix, "coredns=\(CoreDNSImage.version)",
        ],
        purpose: "fetching CoreDNS from conda-forge"
      )
    } catch let failure as Failure {
      return failure.description
    }
    try Files.makeDirectory(target.parentDirectory)
    try Files.settle("\(prefix)/bin/coredns", at: target)
    return nil
  }
}
