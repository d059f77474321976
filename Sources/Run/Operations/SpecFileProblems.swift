// SPDX-License-Identifier: Apache-2.0

import Charts
import Components
import Engine
import PKI
import Platform
package import Spec
import Transport
package import Values

/// The problems with the files that a spec names, as far as they can be found without hosts or
/// downloads.
package struct SpecFileProblems: Sendable {
  package private(set) var faults: [Failure] = []
  package private(set) var warnings: [String] = []
  private let allowsMissing: Bool

  /// Reads the files as `up` does.
  ///
  /// With `allowsMissing`, secrets and binaries may be absent, as they are in a repository, and
  /// encrypted files are not decrypted.
  package init(of cluster: ClusterSpec, allowsMissing: Bool) async throws {
    self = try await SpecFile.$mayDecrypt.withValue(!allowsMissing) {
      try await SpecFileProblems(checking: cluster, allowsMissing: allowsMissing)
    }
  }

  private init(checking cluster: ClusterSpec, allowsMissing: Bool) async throws {
    self.allowsMissing = allowsMissing
    do {
      let objects = try await ManifestFiles.readLocal(cluster.manifests)
      warnings += cluster.poolWarnings(among: objects)
    } catch { try add(error) }
    try check { try Chart.readFiles(of: cluster) }
    for login in cluster.chartLogins where !skips(login.passwordFile) {
      try check { _ = try ChartCredentials(login) }
    }
    for case .url(let url, _) in cluster.manifests {
      warnings.append("\(url) is not checked: only `plan` and `up` download it")
    }
    var registries = cluster.registries
    for (index, registry) in registries.enumerated() {
      if let login = registry.login, skips(login.passwordFile) { registries[index].login = nil }
    }
    do {
      // Warn about a trailing space, which `echo secret > file` writes in cmd.exe.
      for (name, password) in try RegistryFiles(readFor: registries).passwords.sorted(by: {
        $0.key < $1.key
      })
      where password.reveal().last == UInt8(ascii: " ") {
        warnings.append(
          "the password of the registry \(name) ends with a space, which is part of the password"
        )
      }
    } catch { try add(error) }
    let named = cluster.namedFiles.filter { !skips($0.path) && !staysClosed($0) }
    do {
      let files = try UserFiles(reading: named)
      for oidc in cluster.controlPlane.oidc where named.contains(where: { $0.path == oidc.caFile })
      {
        try check { _ = try files.authority(of: oidc) }
      }
      if named.contains(where: { $0.path == cluster.audit.policyFile }) {
        warnings += try files.checkAuditPolicy(of: cluster)
      }
      if let offsite = cluster.offsite,
        named.contains(where: { $0.path == offsite.credentialsFile })
      {
        try check { _ = try OffsiteCredentials(offsite, in: files) }
      }
      // This is not an error, because some proxies take a token as the user's name.
      if let path = cluster.network.httpProxy?.login?.passwordFile,
        named.contains(where: { $0.path == path }),
        UserText.string(try files.bytes(of: path)).allSatisfy(\.isNewline)
      {
        warnings.append("\(path) is empty, so the proxy gets no password")
      }
    } catch { try add(error) }
    for path in Set(cluster.hosts.compactMap { $0.ssh?.identityFile }).sorted() where !skips(path) {
      if let fault = IdentityFile(path).fault { try add(fault) }
    }
    if let directory = cluster.pki.userAuthorities, !skips(directory) {
      try check { try PKIStore.check(userAuthorities: directory) }
    }
    if let directory = cluster.controlPlane.eks?.hybrid?.certificates {
      for host in cluster.hosts where !skips("\(directory)/\(host.name).key") {
        try check { _ = try HostCertificate(of: host.name, in: directory) }
      }
    }
    warnings = warnings.distinct
    for source in cluster.artifacts.sources {
      switch source {
      case .directory(let path): checkSource(path, isDirectory: true)
      case .bundle(let path): checkSource(Digest.split(from: path).path, isDirectory: false)
      case .published, .mirror, .build: break
      }
    }
  }

  /// Returns true, and adds a warning, if a file is missing and `allowsMissing` permits that.
  private mutating func skips(_ path: String) -> Bool {
    guard allowsMissing, access(path, F_OK) != 0, errno == ENOENT else { return false }
    warnings.append("\(path) is not checked: it does not exist")
    return true
  }

  /// Returns true, and adds a warning, if a file stays encrypted; other files are still checked.
  private mutating func staysClosed(_ file: NamedFile) -> Bool {
    guard allowsMissing, file.use != .copiedAsItIs, SpecFile.isEncrypted(at: file.path) else {
      return false
    }
    warnings.append("\(file.path) is not checked: it is encrypted")
    return true
  }

  /// Checks only that an artifact source is readable, because the needed binaries depend on the
  /// hosts.
  private mutating func checkSource(_ path: String, isDirectory: Bool) {
    if skips(path) { return }
    var status = stat()
    let why: String
    if access(path, R_OK) != 0 || stat(path, &status) != 0 {
      why = String(cString: strerror(errno))
    } else if (status.st_mode & S_IFMT == S_IFDIR) != isDirectory {
      why = isDirectory ? "it is not a directory" : "it is a directory"
    } else {
      return
    }
    faults.append(
      Failure(
        .invalidInput,
        "cannot read the \(isDirectory ? "directory" : "bundle") \(path)",
        why: why,
        remedy: "correct its path in spec.artifacts.sources"
      )
    )
  }

  private mutating func check(_ body: () throws -> Void) throws {
    do { try body() } catch { try add(error) }
  }

  /// Adds the failures of `error` as faults of the input, and throws any other error.
  private mutating func add(_ error: any Error) throws {
    guard let found = (error as? Failures)?.failures ?? (error as? Failure).map({ [$0] }) else {
      throw error
    }
    warnings += found.filter { $0.kind == .locked }.map(\.what)
    for var failure in found where failure.kind != .locked {
      failure.kind = .invalidInput
      faults.append(failure)
    }
  }
}
