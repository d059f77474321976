// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// The projects' download sites, or a mirror that has the same paths under one base URL.
struct DownloadSite: Sendable {
  /// A published file: a binary or an archive of binaries.
  struct Release: Sendable {
    var url: String
    /// The candidate checksum files, in order of preference.
    var checksums: [(algorithm: Checksum.Algorithm, url: String)]
    var pin: Pin?
    /// The path of each binary in the archive; empty for a file that is a binary.
    var members: [ArtifactName: String] = [:]
    var names: [ArtifactName]
    /// Whether the file is its only binary, compressed with bzip2.
    var isBzip2: Bool = false

    var pinned: Digest? { pin?.digest }
  }

  private static let kubernetes = "https://dl.k8s.io"
  private static let github = "https://github.com"
  private static let githubAPI = "https://api.github.com"

  /// The URL of a mirror; nil for the projects' own sites.
  private let base: String?

  static let official = DownloadSite(base: nil)

  private init(base: String?) { self.base = base }

  /// Creates a mirror with the URL `base`.
  /// - Throws: `Failure(.invalidInput)` if `base` is not an HTTPS URL.
  init(mirror base: String) throws {
    guard Download.isAllowed(base), !base.contains(where: \.isWhitespace) else {
      throw Failure(
        .invalidInput,
        "cannot use the mirror \(base)",
        remedy: "use an https:// URL; http:// is only allowed for mirrors on this machine"
      )
    }
    self.init(base: base.hasSuffix("/") ? String(base.dropLast()) : base)
  }

  /// Returns the downloads that contain `names`, without duplicates.
  func releases(of names: [ArtifactName], _ request: ArtifactRequest) -> [Release] {
    var releases: [Release] = []
    for name in names {
      guard let release = release(of: name, request) else { continue }
      if let index = releases.firstIndex(where: { $0.url == release.url }) {
        releases[index].names.append(name)
        releases[index].members[name] = release.members[name]
      } else {
        releases.append(release)
      }
    }
    return releases
  }

  private func release(of name: ArtifactName, _ request: ArtifactRequest) -> Release? {
    let architecture: String = request.architecture.rawValue
    guard let software = name.software else {
      // Only mirrors have image archives.
      guard name.isImage, let base else { return nil }
      let url =
        "\(base)/images/\(architecture)/\(request.version(of: name).fileNameSafe)/\(name.rawValue)"
      return Release(url: url, checksums: [(.sha256, "\(url).sha256")], names: [name])
    }
    let version: String = request.release(software)
    guard !version.isEmpty else { return nil }
    return release(
      of: name,
      in: software,
      version: version,
      platform: architecture,
      arch: software.upstream.architectureNames[request.architecture] ?? architecture,
      pins: request.pins
    )
  }

  /// `platform` is the name in `artifacts.digests` for what the project calls `arch`.
  private func release(
    of name: ArtifactName,
    in software: Software,
    version: String,
    platform: String,
    system: OperatorMachine.System = .linux,
    arch: String,
    pins: Pins
  ) -> Release {
    func fill(_ pattern: String) -> String {
      Upstream.fill(
        pattern,
        version: version,
        system: system.rawValue,
        arch: arch,
        file: name.rawValue
      )
    }
    let upstream: Upstream = software.upstream
    let published: String = fill(upstream.url(at: version))
    let url: String = located(published)
    let checksums: [(algorithm: Checksum.Algorithm, url: String)] =
      switch upstream.checksums {
      case .sha256File: [(.sha256, "\(url).sha256")]
      case .sha512File: [(.sha512, "\(url).sha512")]
      case .list(let list): [(.sha256, Upstream.url(of: fill(list), beside: url))]
      case .ofKubernetes:
        Self.checksums(of: url, at: (KubernetesVersion(version) ?? .unspecified).minor)
      }
    let members: [ArtifactName: String] =
      switch upstream.packing {
      case .tarball(let member): [name: fill(member)]
      case .binary, .bzip2, .archiveForHosts: [:]
      }
    let pin: Pin? = pins.pin(of: software, on: platform, url: published)
    return Release(
      url: url,
      checksums: checksums,
      pin: pin,
      members: members,
      names: [name],
      isBzip2: upstream.packing == .bzip2
    )
  }

  /// Returns where this site has the file at a publisher's `url`.
  private func located(_ url: String) -> String {
    guard let base else { return url }
    return "\(base)/\(url.split(separator: "/", maxSplits: 2).last ?? "")"
  }

  /// Returns the checksum files of a file of Kubernetes.
  private static func checksums(of url: String, at minor: Minor)
    -> [(algorithm: Checksum.Algorithm, url: String)]
  {
    var checksums: [(algorithm: Checksum.Algorithm, url: String)] = [(.sha256, "\(url).sha256")]
    let best = Catalog.standard.fact(.releaseChecksum, at: minor)
    if let algorithm = Checksum.Algorithm(rawValue: best), algorithm != .sha256 {
      checksums.append((algorithm, "\(url).\(best)"))
    }
    return checksums
  }

  /// Returns the archive of a release's source.
  ///
  /// Source: the table "Source Code" of each release in Kubernetes' change logs.
  func source(of version: KubernetesVersion) -> Release {
    let url: String = "\(base ?? Self.kubernetes)/\(version)/kubernetes-src.tar.gz"
    return Release(url: url, checksums: Self.checksums(of: url, at: version.minor), names: [])
  }

  /// Returns the download of a tool for an operator's machine.
  func release(of tool: OperatorTool, for machine: OperatorMachine, pins: Pins = Pins()) -> Release
  {
    release(
      of: ArtifactName(rawValue: tool.rawValue),
      in: tool.software,
      version: pins.version(of: tool.software, at: Catalog.standard.newest.minor),
      platform: machine.description,
      system: machine.system,
      arch: machine.architecture.rawValue,
      pins: pins
    )
  }

  /// Returns the CoreDNS archive that labs use.
  ///
  /// Source: coredns/coredns, Makefile.release.
  func coreDNS(for architecture: Architecture) -> Release {
    let name = ArtifactName(rawValue: "coredns")
    let url =
      "\(base ?? Self.github)/coredns/coredns/releases/download/v\(CoreDNSImage.version)/"
      + "coredns_\(CoreDNSImage.version)_linux_\(architecture.rawValue).tgz"
    return Release(
      url: url,
      checksums: [(.sha256, "\(url).sha256")],
      members: [name: name.rawValue],
      names: [name]
    )
  }

  /// Returns the URL of the file that names the newest patch release of a minor.
  func newestPatch(of minor: Minor) -> String {
    "\(base ?? Self.kubernetes)/release/stable-\(minor).txt"
  }

  /// Returns the URL that lists a project's tags on GitHub.
  func tags(of project: String, startingWith prefix: String) -> String {
    "\(base ?? Self.githubAPI)/repos/\(project)/git/matching-refs/tags/\(prefix)"
  }

  /// Returns the URL of a release's kubelet.
  func kubeletURL(of version: KubernetesVersion, architecture: Architecture) -> String {
    "\(base ?? Self.kubernetes)/\(version)/bin/linux/\(architecture.rawValue)/kubelet"
  }
}
