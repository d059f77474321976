// SPDX-License-Identifier: Apache-2.0

import Catalog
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
  /// `0.7.6`.
  package var authenticatorVersion: String
  /// `1.31.7`; empty if the minor needs none.
  package var cloudProviderVersion: String
  package var needed: [ArtifactName]
  /// The etcd to use if no source has `etcdVersion`; nil if only that one will do.
  package var formerEtcdVersion: String?
  package var needs = Need.files
  /// Releases that take the place of the catalog's.
  private var releases: [FactKey: String] = [:]

  /// What this computer needs of the binaries.
  package enum Need: Sendable {
    case files
    /// Hosts download them, or the archives that have them.
    case digests
  }

  package init(
    version: KubernetesVersion,
    architecture: Architecture,
    etcdVersion: String,
    cniVersion: String,
    pauseReference: String,
    authenticatorVersion: String = "",
    cloudProviderVersion: String = "",
    needed: [ArtifactName] = ArtifactName.hostPrograms
  ) {
    self.version = version
    self.architecture = architecture
    self.etcdVersion = etcdVersion
    self.cniVersion = cniVersion
    self.pauseReference = pauseReference
    self.authenticatorVersion = authenticatorVersion
    self.cloudProviderVersion = cloudProviderVersion
    self.needed = needed
  }

  /// Creates a request for the releases that the catalog names for `version`.
  ///
  /// `etcd` is the user's choice, if there is one.
  package init(
    version: KubernetesVersion,
    architecture: Architecture,
    etcd: KubernetesVersion? = nil,
    needed: [ArtifactName]
  ) {
    func fact(_ key: FactKey) -> String { Catalog.standard.fact(key, at: version.minor) }
    self.init(
      version: version,
      architecture: architecture,
      etcdVersion: etcd.map { "\($0.minor).\($0.patch)" } ?? fact(.etcdVersion),
      cniVersion: fact(.cniPluginsVersion),
      pauseReference: fact(.pauseImage),
      authenticatorVersion: fact(.iamAuthenticatorVersion),
      cloudProviderVersion: fact(.ecrCredentialProviderVersion),
      needed: needed
    )
    if etcd == nil { formerEtcdVersion = Catalog.standard.former(.etcdVersion, at: version.minor) }
  }

  /// Returns a request for those of `names` of which earlier versions of Kubewright used another
  /// release.
  func former(_ names: [ArtifactName]) -> Self {
    var former = self
    former.etcdVersion = formerEtcdVersion ?? etcdVersion
    former.cloudProviderVersion =
      Catalog.standard.former(.ecrCredentialProviderVersion, at: version.minor)
      ?? cloudProviderVersion
    for key in FactKey.allCases {
      former.releases[key] = Catalog.standard.former(key, at: version.minor)
    }
    former.needed = names.filter { former.version(of: $0) != version(of: $0) }
    return former
  }

  private func release(_ key: FactKey) -> String {
    releases[key] ?? Catalog.standard.fact(key, at: version.minor)
  }

  /// Returns the requested version of `name`, as its own project writes it.
  func version(of name: ArtifactName) -> String {
    switch name.family {
    case .kubernetes: version.description
    case .etcd: "v" + etcdVersion.trimmingRelease()
    case .networkPlugins: "v" + cniVersion.trimmingRelease()
    case .containerd: "v" + release(.containerdVersion)
    case .runc: "v" + release(.runcVersion)
    case .flannel: "v" + release(.flannelVersion)
    case .flannelPlugin: "v" + release(.flannelPluginVersion)
    case .kubeRouter: "v" + release(.kubeRouterVersion)
    case .image: name == .pause ? pauseReference : BusyboxImage.reference
    case .authenticator: "v" + authenticatorVersion
    case .cloudProvider: "v" + cloudProviderVersion
    case .kata: release(.kataVersion)
    case .gvisor: release(.gvisorVersion)
    case .supplied: "supplied"
    }
  }
}

extension String {
  /// The release without the additions of image tags: `3.4.13` for `v3.4.13-0`.
  fileprivate func trimmingRelease() -> Substring {
    (hasPrefix("v") ? dropFirst() : self[...]).prefix { $0 != "-" }
  }
}

/// A binary or image archive on this computer.
package struct StoredArtifact: Sendable, Equatable, Codable {
  package var name: ArtifactName
  /// The version as its project writes it, or an image's reference.
  ///
  /// The patch release may be newer than the requested one.
  package var version: String
  package var architecture: Architecture
  package var digest: Digest
  /// In bytes.
  package var size: Int
  /// Absolute.
  ///
  /// After a request for digests, the file may need `fetchRemote`.
  package var path: String
  /// `published`, `mirror URL`, `folder PATH`, `this program` or `build`.
  package var source: String
  /// The URL from which hosts can download the file themselves; `#PATH` is a file in an archive.
  package var url: String?
  /// The SHA-256 digest of the file at `url`, which may be an archive.
  package var published: Digest?

  /// The file's path in the archive at `url`; nil if that is the file itself.
  package var member: String? {
    url?.split(separator: "#", maxSplits: 1).dropFirst().first.map { String($0) }
  }

  /// Whether `digest` is still that of the archive, and `size` a share of the archive's.
  package var isInArchive: Bool { member != nil && digest == published }
}
