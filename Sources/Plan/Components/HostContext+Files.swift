// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import PKI
import Resources
import Spec
import Values

/// The files with which a component authenticates.
struct Credentials: Sendable {
  /// The files that the component reads at startup.
  var read: [Resource] = []
  /// The files that the component reloads automatically.
  var followed: [Resource] = []

  /// All files, with certificates before the kubeconfig that refers to them.
  var files: [Resource] { followed + read }

  /// Returns a unit that depends only on these credentials.
  func unit(_ name: String) -> Unit {
    Unit(
      name: name,
      dependsOn: read.dependencies,
      follows: followed.dependencies,
      startTimeout: 120,
      reason: "The service uses its current certificates."
    )
  }

  /// Returns the files and the service of `binaryName`, for a renewal.
  func renewable(for binaryName: String, in stage: Stage) -> [StagedResource] {
    (files + [.unit(unit("\(binaryName).service"))]).staged(stage)
  }
}

extension Resource {
  var asCredential: Resource {
    guard case .file(var file) = self else { return self }
    file.isCredential = true
    return .file(file)
  }
}

extension HostContext {
  var isEtcd: Bool { host.roles.contains(.etcd) }
  var isControlPlane: Bool { host.roles.contains(.controlPlane) }
  var isWorker: Bool { host.roles.contains(.worker) }

  /// The directory of static pods on this host.
  var staticPods: String? { isControlPlane ? cluster.controlPlane.staticPodPath : nil }

  var isEOS: Bool { host.profile(by: facts) == .eos }

  /// The package manager; nil on EOS, which loses packages at the next reload.
  var packageManager: PackageManager? { isEOS ? nil : facts.packageManager }

  /// Returns a certificate and its key.
  /// - Throws: `Failure` (`state`) if the state directory does not have them.
  func credential(_ leaf: LeafName) throws -> (certificate: String, key: Sensitive) {
    guard let credential = pki.leaves[leaf], let key = credential.key else {
      throw Failure(
        .state,
        host: host.name,
        "the \(leaf) certificate or its key is not in the state directory",
        remedy: MissingKeys.remedy
      )
    }
    return (credential.certificate, key)
  }

  /// Returns a certificate and its key as `base.crt` (0644) and `base.key` (0600).
  func files(
    of leaf: LeafName,
    at base: String,
    owner: String = "root",
    reason: String
  ) throws -> [Resource] {
    Self.files(try credential(leaf), at: base, owner: owner, reason: reason)
  }

  /// Returns the files of any certificate and its key.
  static func files(
    _ credential: (certificate: String, key: Sensitive),
    at base: String,
    owner: String = "root",
    reason: String
  ) -> [Resource] {
    [
      Resource.file(
        File(
          path: "\(base).crt",
          text: credential.certificate,
          owner: owner,
          group: owner,
          reason: reason
        )
      ),
      .file(
        File(
          path: "\(base).key",
          content: .secret(credential.key),
          mode: 0o600,
          owner: owner,
          group: owner,
          reason: "Private key of \(reason.lowercasedFirst)"
        )
      ),
    ].map(\.asCredential)
  }

  /// Returns the certificate of a CA, whose key stays on the operator's machine.
  func caCertificate(
    _ name: AuthorityName,
    at path: String,
    owner: String = "root",
    reason: String
  ) -> Resource {
    .file(
      File(path: path, text: pki.authority(name), owner: owner, group: owner, reason: reason)
    )
  }

  /// Returns credentials whose certificate and key the component reloads, if its release supports
  /// that.
  func credentials(
    _ certificate: [Resource],
    of leaves: [LeafName],
    rereadSince feature: Feature
  ) -> Credentials {
    // An expired certificate needs a restart, because after a reload open connections keep using it
    // for up to five minutes.
    let follows =
      Catalog.standard.has(feature, at: minor) && pki.expiredLeaves.isDisjoint(with: leaves)
    return follows ? Credentials(followed: certificate) : Credentials(read: certificate)
  }

  /// Returns a kubeconfig (0600), with separate certificate files if the component can reload them.
  func access(
    at path: String,
    server: String,
    user: String,
    leaf: LeafName,
    reason: String
  ) throws -> Credentials {
    guard Catalog.standard.has(.clientsRereadCertificates, at: minor) else {
      let whole = try kubeconfig(at: path, server: server, user: user, leaf: leaf, reason: reason)
      return Credentials(read: [whole])
    }
    let credential = try credential(leaf)
    let name = path.split(separator: "/").last?.prefix { $0 != "." } ?? ""
    let base = "\(Layout.pki)/\(name)"
    let certificate = Self.files(credential, at: base, reason: "The certificate of \(user).")
    var credentials = credentials(
      certificate,
      of: [leaf],
      rereadSince: .clientsRereadCertificates
    )
    credentials.read.append(
      try kubeconfig(
        at: path,
        server: server,
        user: user,
        leaf: leaf,
        inFiles: base,
        reason: reason
      )
    )
    return credentials
  }

  /// Returns a kubeconfig (0600), which contains its key, or names the files that begin with `base`.
  func kubeconfig(
    at path: String,
    server: String,
    user: String,
    leaf: LeafName,
    inFiles base: String? = nil,
    reason: String
  ) throws -> Resource {
    let credential = try credential(leaf)
    return Resource.file(
      File(
        path: path,
        content: .secret(
          Kubeconfig.render(
            cluster: cluster.name,
            server: server,
            authority: pki.authority(.cluster),
            user: user,
            credential: Credential(certificate: credential.certificate, key: credential.key),
            inFiles: base
          )
        ),
        mode: 0o600,
        reason: reason
      )
    ).asCredential
  }

  /// Returns a binary from the artifact store.
  /// - Throws: `Failure` (`artifact`) if the store does not have it.
  func binary(
    _ binaryName: String,
    in directory: String = Layout.binaries,
    mode: FileMode = 0o755,
    mayBeReplaced: Bool = false,
    reason: String
  ) throws -> Resource {
    guard let file = binaries[binaryName] else {
      throw Failure(
        .artifact,
        host: host.name,
        "the binary \(binaryName) for \(facts.architecture.rawValue) is missing",
        remedy: "run `kubewright artifacts list` to see which binaries there are"
      )
    }
    return .binary(
      Binary(
        path: "\(directory)/\(binaryName)",
        digest: file.digest,
        size: file.size,
        mode: mode,
        source: file.source,
        url: file.url,
        member: file.member,
        mayBeReplaced: mayBeReplaced,
        isKept: file.isKept,
        release: file.release?.description ?? release(of: binaryName, from: file.url),
        linkage: file.linkage,
        reason: reason
      )
    )
  }

  /// Returns the binary's release; nil if it may differ from the one that the spec asks for.
  ///
  /// A download site may have only a previous default release, and a local directory may have any
  /// release of a plugin.
  private func release(of binaryName: String, from url: String?) -> String? {
    guard let software = Software(ofFile: binaryName) else { return nil }
    let wanted: String = cluster.version(of: software)
    let isChosen: Bool = software == .kubernetes || software == .etcd && cluster.etcd.version != nil
    return isChosen || url?.contains(wanted) == true ? "v\(wanted)" : nil
  }

  /// The API server that the components on this host use.
  ///
  /// A control-plane host uses its own API server. So it does not depend on other hosts, and during
  /// an upgrade its kubelet is never newer than its API server. With local load balancers, all
  /// hosts use the same address.
  var nearestAPIServer: String {
    isControlPlane || cluster.balancesLocally ? localAPIServer : cluster.apiAddress.url
  }

  var localAPIServer: String { "https://127.0.0.1:\(cluster.controlPlane.port)" }
}

extension Sequence<Resource> {
  func staged(_ stage: Stage) -> [StagedResource] {
    map { StagedResource(stage, $0) }
  }

  /// The resources whose changes require a restart of the units that read them.
  var dependencies: [ResourceID] {
    filter {
      switch $0 {
      case .file, .binary, .package, .firewalld: true
      default: false
      }
    }.map(\.id)
  }
}

extension String {
  fileprivate var lowercasedFirst: String {
    prefix(1).lowercased() + dropFirst()
  }
}
