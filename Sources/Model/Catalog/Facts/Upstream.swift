// SPDX-License-Identifier: Apache-2.0

package import Values

/// How a project publishes its binaries: one row of `Software.upstream`.
///
/// The URL, and the names of members and of checksum files, are patterns with these placeholders:
///
/// | placeholder | value |
/// |---|---|
/// | `{version}` | the release without a leading v: `1.9.1-flannel1` |
/// | `{numbers}` | the release without its suffix: `1.9.1` |
/// | `{system}` | `linux`, or `darwin` for an operator's Mac |
/// | `{arch}` | the project's name for the architecture |
/// | `{file}` | one of `files` |
package struct Upstream: Sendable {
  /// What scripts/bump.py raises.
  package enum Updates: Sendable {
    case byHand
    /// A new minor depends on that of Kubernetes, or its upgrade needs steps of its own.
    case patches
    /// The minor too, once the series gets no more fixes.
    case minorsAfterSilence
    /// The minor too, because the project fixes only its latest release.
    case minors
  }

  /// What the file at the URL is.
  package enum Packing: Sendable, Equatable {
    case binary
    /// A tar archive with gzip, which has each binary at the path `member`.
    case tarball(member: String)
    /// A binary with bzip2, which many hosts lack, so only the operator's machine downloads it.
    case bzip2
    /// An archive that hosts get whole, and unpack.
    case archiveForHosts
  }

  /// Where the project publishes the digest of a download.
  ///
  /// If it publishes none, the digest must be in `publications.txt`.
  package enum Checksums: Sendable {
    /// At the URL with `.sha256` added.
    case sha256File
    /// At the URL with `.sha512` added.
    case sha512File
    /// In a file of SHA-256 digests with this name, in the same directory.
    case list(String)
    /// Like `sha256File`, or else with the extension `releaseChecksum` of the minor.
    case ofKubernetes
  }

  /// The fact that holds its default release; nil for Kubernetes, which has no default.
  package let fact: FactKey?
  /// Its repository at GitHub; nil if the tags there do not match the downloadable releases.
  package private(set) var project: String?
  /// What the project writes before the number of a release.
  package private(set) var tagPrefix: String = "v"
  let updates: Updates
  /// The binaries or archives for hosts, by their names in caches, bundles and directories.
  package let files: [String]
  let url: String
  /// The last part of the URL in the releases before a minor of the project.
  private(set) var olderName: (before: Minor, name: String)?
  /// The project's names for architectures, where they are not Go's.
  package private(set) var architectureNames: [Architecture: String] = [:]
  /// The only architecture for which Kubewright uses it; nil if there are several.
  package private(set) var onlyArchitecture: Architecture?
  package private(set) var packing: Packing = .binary
  package private(set) var checksums: Checksums = .sha256File
  /// What precedes the tag in the name of a release's directory in the cache; nil for the name of
  /// the software and a hyphen.
  package private(set) var cachePrefix: String?
  /// Whether a file in a user's directory takes precedence over a download, regardless of the order
  /// of sources.
  package private(set) var prefersDirectories: Bool = true

  /// Returns the pattern of the URL for a release.
  package func url(at version: String) -> String {
    guard let olderName, let release = KubernetesVersion(version), release.minor < olderName.before
    else { return url }
    return Self.url(of: olderName.name, beside: url)
  }

  /// Returns the URL of the file `name` in the directory of `url`.
  package static func url(of name: String, beside url: String) -> String {
    "\(url[..<(url.lastIndex(of: "/") ?? url.endIndex)])/\(name)"
  }

  /// Replaces the placeholders of a pattern.
  package static func fill(
    _ pattern: String,
    version: String,
    system: String = "linux",
    arch: String,
    file: String
  ) -> String {
    pattern.replacing("{version}", with: version)
      .replacing("{system}", with: system)
      .replacing("{numbers}", with: version.prefix { $0 != "-" })
      .replacing("{arch}", with: arch)
      .replacing("{file}", with: file)
  }
}
