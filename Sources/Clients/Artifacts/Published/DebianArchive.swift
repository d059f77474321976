// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// Fetches packages from Debian's archive through apt, with separate package lists and settings.
///
/// It uses the mirror in this machine's apt configuration, and does not change that. apt checks
/// signatures and digests.
struct DebianArchive: Sendable {
  /// The directory for apt's package lists and settings, `apt` in the cache.
  let directory: String
  let progress: ArtifactEventSink

  /// The Debian release whose source package has all of Kubernetes; later ones have only kubectl.
  static let suite = "bookworm"
  private static let keyring = "/usr/share/keyrings/debian-archive-keyring.gpg"
  /// The age in seconds at which package lists are fetched again.
  private static let listsLife = 7.0 * 24 * 3600

  /// Returns the upstream release of a package version: `3.4.23` for `3.4.23-4+b4`, `1.20.2` for
  /// `1.20.5+really1.20.2-1.1`.
  static func upstream(_ version: some StringProtocol) -> String {
    var text = String(version)
    if let colon = text.firstIndex(of: ":") { text = String(text[text.index(after: colon)...]) }
    if let dash = text.lastIndex(of: "-") { text = String(text[..<dash]) }
    if let really = text.firstRange(of: "+really") {
      return String(text[really.upperBound...])
    }
    return String(text.prefix { $0 != "+" && $0 != "~" })
  }

  /// Fetches the binary package `package` and unpacks it into `target`.
  /// - Returns: Its upstream release.
  /// - Throws: `Failure(.artifact)` if the archive cannot be reached or does not have it.
  func unpack(_ package: String, _ architecture: Architecture, into target: String) async throws
    -> String
  {
    let debian = architecture.debianName
    let downloads = "\(target).deb"
    try Files.remove(downloads)
    try Files.makeDirectory(downloads)
    try await withLists(debian, "deb [arch=\(debian) signed-by=\(Self.keyring)]") { options in
      _ = try await Tool.output(
        "apt-get",
        options + ["--quiet", "download", "\(package):\(debian)"],
        directory: downloads,
        purpose: "fetching Debian's \(package) for \(debian)"
      )
    }
    guard let file = Files.names(in: downloads).first(where: { $0.hasSuffix(".deb") }) else {
      throw Failure(.artifact, "apt-get fetched no package \(package)")
    }
    _ = try await Tool.output(
      "dpkg-deb",
      ["--extract", "\(downloads)/\(file)", target],
      purpose: "unpacking Debian's \(package)"
    )
    let version = try await Tool.output(
      "dpkg-deb",
      ["--field", "\(downloads)/\(file)", "Version"],
      purpose: "reading \(file)"
    )
    try Files.remove(downloads)
    return Self.upstream(version.trimmed)
  }

  /// Returns the Kubernetes release of the source package.
  func kubernetesVersion() async throws -> KubernetesVersion {
    let text = try await withSources { options in
      try await Tool.output(
        "apt-cache",
        options + ["showsrc", "--only-source", "kubernetes"],
        purpose: "finding Debian's source package kubernetes"
      )
    }
    let versions = text.split(whereSeparator: \.isNewline).compactMap { line in
      line.hasPrefix("Version: ")
        ? KubernetesVersion(Self.upstream(line.dropFirst("Version: ".count))) : nil
    }
    guard let newest = versions.max() else {
      throw Failure(.artifact, "Debian \(Self.suite) has no source package kubernetes")
    }
    return newest
  }

  /// Fetches the source package of Kubernetes, and unpacks it with its patches to the new directory
  /// `target`.
  func unpackKubernetes(into target: String) async throws {
    let downloads = "\(directory)/kubernetes"
    try Files.makeDirectory(downloads)
    try await withSources { options in
      _ = try await Tool.output(
        "apt-get",
        options + ["--quiet", "source", "--download-only", "--only-source", "kubernetes"],
        directory: downloads,
        purpose: "fetching Debian's source package kubernetes"
      )
    }
    guard let file = Files.names(in: downloads).last(where: { $0.hasSuffix(".dsc") }) else {
      throw Failure(.artifact, "apt-get fetched no source package kubernetes")
    }
    try Files.remove(target)
    try Files.makeDirectory(target.parentDirectory)
    // apt has checked the signatures; dpkg-source checks the digests again.
    _ = try await Tool.output(
      "dpkg-source",
      ["--extract", "\(downloads)/\(file)", target],
      purpose: "unpacking Debian's source package kubernetes"
    )
    try Files.remove(downloads)
  }

  private func withSources<Result: Sendable>(
    _ body: ([String]) async throws -> Result
  ) async throws -> Result {
    try await withLists("source", "deb-src [signed-by=\(Self.keyring)]", body)
  }

  /// Runs `body` with apt's options for package lists of `kind`, which are fetched if they are
  /// missing or old.
  ///
  /// If `body` fails with cached lists, it runs again with new ones, because mirrors delete
  /// superseded packages.
  private func withLists<Result: Sendable>(
    _ kind: String,
    _ line: String,
    _ body: ([String]) async throws -> Result
  ) async throws -> Result {
    let place = "\(directory)/\(kind)"
    let options =
      [
        "Dir::Etc::sourcelist=\(place)/sources.list", "Dir::Etc::sourceparts=/dev/null",
        "Dir::State::lists=\(place)/lists", "Dir::State::status=/dev/null",
        "Dir::Cache=\(place)/cache", "Dir::Cache::archives=\(place)/cache/archives",
        "APT::Get::List-Cleanup=0", "APT::Sandbox::User=root",
      ].flatMap { ["-o", $0] }
      + (kind == "source" ? [] : ["-o", "APT::Architectures::=\(kind)"])
    let marker = "\(place)/updated"
    if let status = FileStatus(of: marker),
      Date().timeIntervalSince1970 - Double(status.modified) / 1e9 < Self.listsLife
    {
      do {
        return try await body(options)
      } catch let failure as Failure where failure.kind == .artifact {
        await progress(.note("Debian's package lists may be out of date; fetching them again"))
      }
    }
    try Files.makeDirectory("\(place)/lists/partial")
    try Files.makeDirectory("\(place)/cache/archives/partial")
    let text = "\(line) \(try await mirror()) \(Self.suite) main\n"
    try Files.write(Array(text.utf8), to: "\(place)/sources.list")
    let update = try await LocalCommand(
      ["apt-get"] + options + [
        "--quiet", "-o", "Acquire::http::Timeout=5", "-o", "Acquire::https::Timeout=5",
        "-o", "Acquire::Retries=1", "--error-on=any", "update",
      ]
    ).outcome()
    guard update.exitCode == 0 else {
      throw Failure(
        .artifact,
        "cannot fetch Debian's package lists (\(text.trimmed))",
        why: update.error
      )
    }
    try Files.write([], to: marker)
    return try await body(options)
  }

  /// Returns the Debian mirror that this machine's apt uses, or else that of debootstrap.
  /// - Throws: `Failure(.artifact)` if there is none.
  private func mirror() async throws -> String {
    let outcome = try? await LocalCommand([
      "apt-get", "indextargets", "--format", "$(ORIGIN) $(LABEL) $(REPO_URI)",
      "Created-By: Packages",
    ]).outcome()
    let lines = (outcome?.output ?? "").split(whereSeparator: \.isNewline)
      .map { $0.split(separator: " ") }
    // Match the label too, to skip Debian's security archive.
    let uri = lines.first { $0.count == 3 && $0[0] == "Debian" && $0[1] == "Debian" }?[2]
    if let uri { return String(uri) }
    // Ubuntu's apt has no Debian mirror. Use debootstrap's, from which the lab's hosts are built
    // too.
    let script = (try? Files.read("/usr/sbin/debootstrap")) ?? []
    guard let uri = Self.mirror(inDebootstrap: String(decoding: script, as: UTF8.self)) else {
      throw Failure(
        .artifact,
        "no Debian mirror is configured on this machine",
        remedy: "run `apt-get install debootstrap`, or add a mirror or a directory of binaries to "
          + "spec.artifacts.sources"
      )
    }
    return uri
  }

  /// Returns the default mirror in the debootstrap script.
  static func mirror(inDebootstrap script: String) -> String? {
    let start = "DEF_MIRROR=\""
    return script.split(separator: "\n").first { $0.hasPrefix(start) }
      .map { String($0.dropFirst(start.count).prefix { $0 != "\"" }) }
  }
}

extension Architecture {
  package var debianName: String {
    switch self {
    case .amd64: "amd64"
    case .x86: "i386"
    case .arm64: "arm64"
    case .arm: "armhf"
    }
  }
}

extension String {
  /// The text without white space at both ends.
  var trimmed: String {
    let start = drop(while: \.isWhitespace)
    return String(start.reversed().drop(while: \.isWhitespace).reversed())
  }
}
