// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
package import Values

/// CRI-O's packages, and their signed repository.
package enum CRIOPackages {
  static let rpmKey = "/etc/pki/rpm-gpg/RPM-GPG-KEY-kubewright-cri-o"
  static let debKey = "/etc/apt/kubewright-cri-o.asc"
  /// The placeholder for CRI-O's minor version in a repository URL.
  fileprivate static let placeholder = "MINOR"

  /// Returns the packages; none if the host provides CRI-O.
  /// - Throws: `Failure` (`preflight`) if there is no package manager.
  static func packages(_ context: HostContext) throws -> [Resource] {
    guard let manager = try manager(context) else { return [] }
    return context.crio.packages.map { name in
      .package(
        Package(
          name: name,
          manager: manager.rawValue,
          repository: context.crio.source == .repository ? repositoryFile(manager) : nil,
          upgrade: name == CRIO.packageName ? upgrade(context) : nil,
          reason: "Runs containers: CRI-O \(context.crioMinor)."
        )
      )
    }
  }

  /// Returns the rule that upgrades CRI-O's minor together with the kubelet, after the node is
  /// drained.
  ///
  /// A CRI-O of another minor stops all containers when it starts. There is no such upgrade before
  /// 1.25, when CRI-O also deletes the images, which some hosts cannot get again. There is none
  /// either if the repository's URL does not depend on the minor, because it may lack the right
  /// minor version.
  ///
  /// Source: cri-o server/server.go, wipeIfAppropriate.
  private static func upgrade(_ context: HostContext) -> PackageUpgrade? {
    guard context.crio.followsMinor,
      Catalog.standard.has(.crioKeepsImages, at: context.crioMinor)
    else { return nil }
    return PackageUpgrade(
      minor: context.crioMinor,
      binary: "\(Layout.binaries)/\(Kubelet.name)",
      binaryMinor: context.minor
    )
  }

  /// Returns the files of the repository and its signing key.
  /// - Throws: `Failure` (`preflight`) if there is no package manager, no such repository, or no
  ///   key for apt and the user's own repository.
  static func repository(_ context: HostContext) throws -> [Resource] {
    guard let manager = try manager(context), context.crio.source == .repository else { return [] }
    return try repository(context, manager: manager)
  }

  private static func repositoryFile(_ manager: PackageManager) -> String {
    switch manager {
    case .apt: "/etc/apt/sources.list.d/kubewright-cri-o.list"
    case .dnf, .yum: "/etc/yum.repos.d/kubewright-cri-o.repo"
    case .zypper: "/etc/zypp/repos.d/kubewright-cri-o.repo"
    }
  }

  /// Returns the package manager; nil if the host provides CRI-O.
  private static func manager(_ context: HostContext) throws -> PackageManager? {
    guard context.crio.source != .host else { return nil }
    guard let manager = context.facts.packageManager else {
      throw Failure(
        .preflight,
        host: context.host.name,
        "has no package manager to install CRI-O with",
        remedy: "install CRI-O on the host and set runtime.crio.source to host"
      )
    }
    return manager
  }

  /// Returns the package with SELinux's container policy, which CRI-O's package does not pull in.
  ///
  /// Source: README.md and cri-o.spec of cri-o/packaging.
  static func selinuxPolicy(_ context: HostContext) -> [Resource] {
    guard let manager = context.facts.packageManager, manager != .apt,
      context.crio.source == .repository, context.facts.hasSELinux,
      !context.crio.packages.contains(selinuxPackage)
    else { return [] }
    let reason = "SELinux lets CRI-O run containers only with this policy."
    return [.package(Package(name: selinuxPackage, manager: manager.rawValue, reason: reason))]
  }

  private static let selinuxPackage = "container-selinux"

  /// Returns the package that loads image archives into CRI-O's storage.
  static func skopeo(_ context: HostContext) -> [Resource] {
    guard let manager = context.facts.packageManager else { return [] }
    return [
      .package(
        Package(
          name: "skopeo",
          manager: manager.rawValue,
          reason: "Loads image archives into CRI-O's storage."
        )
      )
    ]
  }

  private static func repository(
    _ context: HostContext,
    manager: PackageManager
  ) throws -> [Resource] {
    var spec = context.crio.repository
    spec.url = spec.url?.replacing(placeholder, with: "v\(context.crioMinor)")
    let home = projectRepository(for: spec.key, at: context.crioMinor)
    spec.key = spec.key.flatMap { key(of: spec.url == nil ? home.signer : "", in: $0) }
    let project = home.url
      .replacing(placeholder, with: "v\(context.crioMinor)")
    guard !(spec.url ?? project).isEmpty else {
      throw Failure(
        .preflight,
        host: context.host.name,
        "there is no known repository for CRI-O \(context.crioMinor)",
        remedy:
          "set runtime.crio.repository.url, or set runtime.crio.source to distribution or host"
      )
    }
    switch manager {
    case .dnf, .yum, .zypper:
      let base = spec.url ?? project + "rpm/"
      let published = trailed(base) + "repodata/repomd.xml.key"
      guard spec.key != nil || !base.hasPrefix("http://") else {
        throw Failure(
          .preflight,
          host: context.host.name,
          "the signing key of the repository \(base) would be downloaded over plain HTTP",
          remedy: "put its text under runtime.crio.repository.key, or use an https URL"
        )
      }
      guard spec.key != nil || context.crio.repository.key == nil else {
        throw missingKey(of: base, at: published, context)
      }
      // Without a key in the spec, the host gets it over HTTPS from the repository.
      let signer: String? = projectSigner(context)
      let trusted = RPMKey(
        name: CRIO.packageName,
        url: spec.key == nil ? published : "file://\(rpmKey)",
        text: spec.key,
        signer: signer,
        reason: "rpm checks CRI-O's packages with this key."
      )
      let key: String = signer == nil ? trusted.url : RPMKey.verified
      return keyFile(spec.key, at: rpmKey)
        + [
          .file(
            File(
              path: repositoryFile(manager),
              text: rpmRepositoryText(context.crioMinor, base: base, key: key)
                + (manager == .zypper ? zypperSettings : ""),
              reason: "The repository of CRI-O's packages, which must be signed."
            )
          ),
          .rpmKey(trusted),
        ]
    case .apt: return try aptRepository(at: spec.url ?? project + "deb/", key: spec.key, context)
    }
  }

  /// Returns the fingerprint of the project's key; nil if the spec names a repository or a key.
  private static func projectSigner(_ context: HostContext) -> String? {
    guard context.crio.repository == RepositorySpec() else { return nil }
    return Catalog.standard.crioKeyFingerprint(at: context.crioMinor)
  }

  /// Returns the CRI-O project's repository and its signer.
  ///
  /// Hosts keep the project's previous repository as long as the spec has that repository's key.
  private static func projectRepository(
    for keys: String?,
    at minor: Minor
  ) -> (url: String, signer: String) {
    let catalog = Catalog.standard
    if let keys, let url = catalog.previous(.crioRepository, at: minor),
      let signer = catalog.previous(.crioSigner, at: minor), key(of: signer, in: keys) != nil
    {
      return (url, signer)
    }
    return (catalog.fact(.crioRepository, at: minor), catalog.fact(.crioSigner, at: minor))
  }

  /// Returns the key and the source for apt.
  ///
  /// Without a key in the spec, the host downloads the project's key. apt then accepts only
  /// signatures with the fingerprint that the source names (sources.list(5), Signed-By).
  private static func aptRepository(
    at base: String,
    key: String?,
    _ context: HostContext
  ) throws -> [Resource] {
    func source(signedBy signer: String) -> Resource {
      .file(
        File(
          path: repositoryFile(.apt),
          text: "# Written by kubewright.\ndeb [signed-by=\(signer)] \(trailed(base)) /\n",
          reason: "The repository of CRI-O's packages, whose lists must be signed."
        )
      )
    }
    guard key == nil else { return keyFile(key, at: debKey) + [source(signedBy: debKey)] }
    let published = trailed(base) + "Release.key"
    guard let fingerprint = projectSigner(context) else {
      throw missingKey(of: base, at: published, context)
    }
    let reason = "The key that signs CRI-O's packages; apt checks its fingerprint."
    return [
      .aptKey(AptKey(path: debKey, url: published, reason: reason)),
      source(signedBy: "\(debKey),\(fingerprint)"),
    ]
  }

  /// Returns the expiry of the key that apt uses to verify the repository in `desired`; nil if it
  /// never expires.
  package static func aptKeyExpiry(in desired: [StagedResource]) -> Timestamp? {
    for item in desired {
      if case .file(let file) = item.resource, file.path == debKey {
        return RepositoryKey.all(in: String(decoding: file.bytes, as: UTF8.self)).first?.expires
      }
    }
    return nil
  }

  /// Returns the key of `signer`, or all of `text` if the signer is not known.
  private static func key(of signer: String, in text: String) -> String? {
    guard !signer.isEmpty else { return text }
    return RepositoryKey.all(in: text).last { $0.owners.contains { $0.contains("<\(signer)>") } }?
      .text
  }

  private static func missingKey(
    of repository: String,
    at published: String,
    _ context: HostContext
  ) -> Failure {
    let others = context.crio.repository.key == nil ? "" : ", after the keys that are there"
    return Failure(
      .preflight,
      host: context.host.name,
      "runtime.crio.repository.key lacks the key that signs \(repository)",
      remedy: "put the text of \(published) under runtime.crio.repository.key\(others)"
    )
  }

  private static func trailed(_ url: String) -> String { url.hasSuffix("/") ? url : url + "/" }

  private static func keyFile(_ key: String?, at path: String) -> [Resource] {
    guard let key else { return [] }
    return [.file(File(path: path, text: key, reason: "The key that signs CRI-O's packages."))]
  }

  /// Makes zypper behave like the other package managers: refresh automatically, and verify the
  /// signatures of packages but not of the index.
  private static let zypperSettings = "autorefresh=1\nrepo_gpgcheck=0\npkg_gpgcheck=1\n"

  /// Returns the repository file, in which yum replaces `$basearch`.
  private static func rpmRepositoryText(_ minor: Minor, base: String, key: String) -> String {
    """
    # Written by kubewright.
    [kubewright-cri-o]
    name=CRI-O \(minor) - $basearch
    baseurl=\(base)
    enabled=1
    gpgcheck=1
    gpgkey=\(key)

    """
  }
}

extension CRIOSpec {
  /// Whether each minor has a repository of its own, as with the project and its mirrors.
  var followsMinor: Bool {
    source == .repository && repository.url?.contains(CRIOPackages.placeholder) != false
  }
}
