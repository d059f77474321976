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

    var pinned: Digest? { pin?.digest }
  }

  private static let kubernetes = "https://dl.k8s.io"
  private static let github = "https://github.com"
  private static let githubAPI = "https://api.github.com"
  private static let binaries = "https://artifacts.k8s.io"
  private static let helm = "https://get.helm.sh"
  private static let google = "https://storage.googleapis.com"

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
    let architecture = request.architecture.rawValue
    let version = request.version(of: name)
    let project: String = name.software?.project ?? ""

    /// `list` is a file of checksums in the same directory; without one, the file has its own
    /// checksum file.
    func file(
      _ site: String,
      _ directory: String,
      _ file: String,
      list: String? = nil,
      member: String? = nil
    ) -> Release {
      let place = "\(base ?? site)/\(directory)"
      return Release(
        url: "\(place)/\(file)",
        checksums: [(.sha256, "\(place)/\(list ?? "\(file).sha256")")],
        pin: name.software.flatMap {
          request.pins.pin(of: $0, on: architecture, url: "\(site)/\(directory)/\(file)")
        },
        members: member.map { [name: $0] } ?? [:],
        names: [name]
      )
    }
    func asset(_ name: String, list: String? = nil, member: String? = nil) -> Release {
      file(Self.github, "\(project)/releases/download/\(version)", name, list: list, member: member)
    }

    switch name.family {
    case .kubernetes:
      var release = file(Self.kubernetes, "\(version)/bin/linux/\(architecture)", name.rawValue)
      release.checksums = Self.checksums(of: release.url, at: request.version.minor)
      return release
    case .etcd:
      let stem = "etcd-\(version)-linux-\(architecture)"
      let member = "\(stem)/\(name.rawValue)"
      return asset("\(stem).tar.gz", list: "SHA256SUMS", member: member)
    case .networkPlugins:
      // Up to 0.7, the file name does not include the system.
      let isOld = KubernetesVersion(version).map { $0.minor < Minor(0, 8) } ?? false
      return asset(
        "cni-plugins-\(isOld ? "" : "linux-")\(architecture)-\(version).tgz",
        member: "./\(name.rawValue)"
      )
    case .containerd:
      // The dynamically linked archive needs glibc 2.35, which RHEL 9 lacks.
      let archive = "containerd-static-\(version.dropFirst())-linux-\(architecture).tar.gz"
      let member = "bin/\(name.rawValue)"
      return asset(archive, list: "\(archive).sha256sum", member: member)
    case .runc:
      return asset("runc.\(architecture)", list: "runc.sha256sum")
    case .flannel:
      return asset("flanneld-\(architecture)")
    case .flannelPlugin:
      // The file name has the release without its suffix.
      return asset(
        "cni-plugin-flannel-linux-\(architecture)-\(version.prefix { $0 != "-" }).tgz",
        member: "flannel-\(architecture)"
      )
    case .kubeRouter:
      let machine = request.architecture == .arm ? "armv7" : architecture
      return asset(
        "kube-router_\(version.dropFirst())_linux_\(machine).tar.gz",
        list: "checksums.txt",
        member: name.rawValue
      )
    case .crictl:
      return asset("crictl-\(version)-linux-\(architecture).tar.gz", member: name.rawValue)
    case .authenticator:
      return asset(
        "aws-iam-authenticator_\(request.authenticatorVersion)_linux_\(architecture)",
        list: "authenticator_\(request.authenticatorVersion)_checksums.txt"
      )
    case .cloudProvider:
      return file(
        Self.binaries,
        "binaries/cloud-provider-aws/\(version)/linux/\(architecture)",
        "ecr-credential-provider-linux-\(architecture)"
      )
    case .kata:
      guard !version.isEmpty else { return nil }
      let compression = name == .legacyKata ? "xz" : "zst"
      return asset("kata-static-\(version)-\(architecture).tar.\(compression)")
    case .gvisor:
      let machine = ["amd64": "x86_64", "arm64": "aarch64"][architecture] ?? architecture
      var release = file(
        Self.google,
        "gvisor/releases/release/\(version)/\(machine)",
        name.rawValue
      )
      release.checksums = [(.sha512, "\(release.url).sha512")]
      return release
    case .image:
      // Only mirrors have image archives.
      return base.map { file($0, "images/\(architecture)/\(version.fileNameSafe)", name.rawValue) }
    case .supplied: return nil
    }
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

  /// Returns the Helm archive for an operator's machine.
  ///
  /// Source: helm/helm, scripts/get-helm-4.
  func helm(for machine: OperatorMachine, pins: Pins = Pins()) -> Release {
    let file = "helm-\(HelmBinary.version(pins))-\(machine).tar.gz"
    let url = "\(base ?? Self.helm)/\(file)"
    return Release(
      url: url,
      checksums: [(.sha256, "\(url).sha256")],
      pin: pins.pin(of: .helm, on: machine.description, url: "\(Self.helm)/\(file)"),
      members: [.helm: "\(machine)/helm"],
      names: [.helm]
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
