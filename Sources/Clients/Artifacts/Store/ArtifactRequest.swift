// SPDX-License-Identifier: Apache-2.0

package import Catalog
package import Values

/// The binaries and images to get for one Kubernetes version and one architecture.
package struct ArtifactRequest: Sendable, Equatable {
  package var version: KubernetesVersion
  package var architecture: Architecture
  /// `3.4.13`.
  package var etcdVersion: String
  /// `0.8.7`.
  package var cniVersion: String
  /// The name under which runtimes look for the pause image: `k8s.gcr.io/pause:3.2`.
  package var pauseReference: String
  package var needed: [ArtifactName]
  package var needs = Requirement.files
  package var pins = Pins()
  /// Set if the hosts are 32-bit and have a 64-bit kernel.
  package var mixedHosts: MixedHosts?
  /// The software that may fall back to a previous default version if no source has the current
  /// default.
  private var defaulted: Set<Software> = []

  /// Whether this machine needs the binaries themselves or only their digests.
  package enum Requirement: Sendable {
    case files
    /// Only digests: hosts download the binaries or their archives themselves.
    case digests
  }

  package init(
    version: KubernetesVersion,
    architecture: Architecture,
    etcdVersion: String,
    cniVersion: String,
    pauseReference: String,
    needed: [ArtifactName] = ArtifactName.hostBinaries
  ) {
    self.version = version
    self.architecture = architecture
    self.etcdVersion = etcdVersion
    self.cniVersion = cniVersion
    self.pauseReference = pauseReference
    self.needed = needed
  }

  /// Creates a request for the releases that the catalog names for `version`.
  ///
  /// `etcd` is the user's choice, if there is one.
  package init(
    version: KubernetesVersion,
    architecture: Architecture,
    etcd: KubernetesVersion? = nil,
    pins: Pins = Pins(),
    needed: [ArtifactName]
  ) {
    func release(_ software: Software) -> String { pins.version(of: software, at: version.minor) }
    self.init(
      version: version,
      architecture: architecture,
      etcdVersion: etcd.map { "\($0.minor).\($0.patch)" } ?? release(.etcd),
      cniVersion: release(.cniPlugins),
      pauseReference: Catalog.standard.fact(.pauseImage, at: version.minor),
      needed: needed
    )
    self.pins = pins
    defaulted = Set(Software.allCases.filter { pins.versions[$0.rawValue] == nil })
    if etcd != nil { defaulted.remove(.etcd) }
  }

  /// The projects that its binaries come from.
  package var software: [Software] {
    Software.allCases.filter { software in needed.contains { $0.software == software } }
  }

  /// The requests for the releases that earlier versions of Kubewright used, newest first.
  var previous: [Self] {
    var requests: [Self] = []
    for software in self.software where defaulted.contains(software) {
      guard let fact = software.upstream.fact else { continue }
      for release in Catalog.standard.previousValues(fact, at: version.minor) {
        var older: Pins = pins
        older.versions[software.rawValue] = release
        let names: [ArtifactName] = needed.filter { $0.software == software }
        var request = Self(version: version, architecture: architecture, pins: older, needed: names)
        request.needs = needs
        request.mixedHosts = mixedHosts
        requests.append(request)
      }
    }
    return requests
  }

  /// Returns the requested release without a leading v; empty if the minor has none.
  func release(_ software: Software) -> String {
    switch software {
    case .kubernetes: String(version.description.trimmingPrefix("v"))
    case .etcd: String(etcdVersion.trimmingRelease())
    case .cniPlugins: String(cniVersion.trimmingRelease())
    default: pins.version(of: software, at: version.minor)
    }
  }

  /// Returns the requested version of `name`, as its own project writes it.
  func version(of name: ArtifactName) -> String {
    if let software = name.software { return software.upstream.tagPrefix + release(software) }
    guard name.isImage else { return "supplied" }
    return name == .pause ? pauseReference : BusyboxImage.reference
  }
}

extension String {
  /// The release without the prefix and suffix of an image tag: `3.4.13` for `v3.4.13-0`.
  fileprivate func trimmingRelease() -> Substring {
    (hasPrefix("v") ? dropFirst() : self[...]).prefix { $0 != "-" }
  }
}

/// A binary or image archive on this machine.
package struct StoredArtifact: Sendable, Equatable, Codable {
  package var name: ArtifactName
  /// The version as its project writes it, or an image's reference.
  ///
  /// The patch release may be newer than the requested one.
  package var version: String
  /// The file's architecture, which may be amd64 for 32-bit hosts.
  package var architecture: Architecture
  package var digest: Digest
  /// In bytes.
  package var size: Int
  /// The file's absolute path.
  ///
  /// If only digests were requested, the file may not exist until `fetchRemote` downloads it.
  package var path: String
  /// `published`, `mirror URL`, `folder PATH`, `this program` or `build`.
  package var source: String
  /// The URL from which hosts can download the file themselves; `#PATH` is a file in an archive.
  package var url: String?
  /// The SHA-256 digest of the file at `url`, which may be an archive.
  package var published: Digest?
  /// The version embedded in a user-provided etcd binary, which may differ from the requested one.
  package var release: KubernetesVersion?

  /// The file's path in the archive at `url`; nil if `url` points to the file itself.
  package var member: String? {
    url?.split(separator: "#", maxSplits: 1).dropFirst().first.map { String($0) }
  }

  /// Like `url`, but nil if hosts cannot unpack the download.
  package var urlForHosts: String? { name.software?.upstream.packing == .bzip2 ? nil : url }

  /// Whether the file has not been unpacked yet, so that `digest` is the archive's digest and
  /// `size` is an estimated share of the archive's size.
  package var isInArchive: Bool { member != nil && digest == published }
}
