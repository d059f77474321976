// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Spec
package import Values
import X509

/// The phase of a CA rotation.
///
/// During a rotation, all components trust both CAs, so that certificates can be replaced one at a
/// time.
package enum RotationPhase: Sendable, Equatable {
  case none
  /// A new CA is trusted, and the old one signs.
  case trusted
  /// The new CA signs, and the old one is still trusted.
  case signing
}

extension PKIPath {
  /// The CA that will sign next.
  static func next(_ name: AuthorityName, _ type: String) -> String {
    "authorities/\(name.rawValue).next.\(type)"
  }

  /// The previous signing CA, which is still trusted.
  static func old(_ name: AuthorityName, _ type: String) -> String {
    "authorities/\(name.rawValue).old.\(type)"
  }

  /// The digest of the cluster's first CA, which identifies the cluster that owns a host.
  static let identity = "authorities/identity"
}

extension PKIParser {
  /// Returns the unexpired CA certificates that are trusted in addition to the signing CA.
  func otherAuthorities(at now: Date) throws -> [AuthorityName: [String]] {
    var others: [AuthorityName: [String]] = [:]
    for name in AuthorityName.allCases {
      let replaced: [String] = try [PKIPath.old(name, "crt")] + lostAuthorities(name)
      for path in [PKIPath.next(name, "crt")] + replaced {
        guard let found = try certificate(path), found.certificate.notValidAfter > now else {
          continue
        }
        others[name, default: []].append(found.pem)
      }
    }
    return others
  }

  func identity() throws -> Digest? {
    try files.read(PKIPath.identity).flatMap {
      Digest(hex: String(decoding: $0.prefix(64), as: UTF8.self))
    }
  }
}

/// The steps of a CA rotation; each is idempotent.
extension PKIStore {
  /// Returns the digest that identifies the cluster to its hosts; nil without a CA.
  package func owner() throws -> Digest? {
    let reading = PKIParser(files: files)
    if let identity = try reading.identity() { return identity }
    return try reading.certificate(PKIPath.certificate(.cluster)).map { Digest(of: $0.pem) }
  }

  package func rotation(of name: AuthorityName) throws -> RotationPhase {
    if try files.read(PKIPath.next(name, "crt")) != nil { return .trusted }
    return try files.read(PKIPath.old(name, "crt")) == nil ? .none : .signing
  }

  package func expiredAuthorities(isReplaced: Bool) throws -> [AuthorityName] {
    let reading = PKIParser(files: files)
    let now = issuance.now()
    return try AuthorityName.allCases.filter { name in
      let path = isReplaced ? PKIPath.old(name, "crt") : PKIPath.certificate(name)
      return try reading.certificate(path).map { $0.certificate.notValidAfter <= now } == true
    }
  }

  /// Creates a new CA, or uses the user's next CA, and trusts it alongside the current CA.
  /// - Throws: `Failure` (`invalidInput`) if the CA is the user's own, and there is no next one.
  package func trustNew(_ name: AuthorityName, in cluster: ClusterSpec) throws {
    let reading = PKIParser(files: files)
    guard let present = try reading.certificate(PKIPath.certificate(name)) else {
      throw Failure(
        .state,
        "the \(name.rawValue) CA is not in \(files.root)",
        remedy: MissingKeys.remedy
      )
    }
    var new: [NewFile] = []
    if name == .cluster, try reading.identity() == nil {
      new.append(.open(PKIPath.identity, Digest(of: present.pem).hex + "\n"))
    }
    let certificate: ParsedCertificate
    if let next = try nextOfUser(name, in: cluster, after: present) {
      certificate = next
      // A key left by an interrupted rotation belongs to another CA.
      try files.remove([PKIPath.next(name, "key")])
    } else if try reading.key(PKIPath.key(name)) != nil {
      let key = try SigningKey.generate(cluster.pki.algorithm)
      certificate = try Authority.certify(
        name,
        key: key,
        hours: cluster.pki.authorityHours,
        issuance: issuance
      )
      new.append(.secret(PKIPath.next(name, "key"), key.pem))
    } else {
      throw Failure(
        .invalidInput,
        "Kubewright did not create the \(name.rawValue) CA, so you must provide the new CA",
        remedy:
          "put it beside the old one in \(cluster.pki.userAuthorities ?? "pki.userAuthorities"), "
          + "such as ca.next.crt and ca.next.key beside ca.crt"
      )
    }
    // Write the certificate last, because it marks the start of the rotation.
    try files.commit(new + [.open(PKIPath.next(name, "crt"), certificate.pem)])
  }

  /// Returns the user-provided CA certificate that replaces `present`; nil if there is none.
  ///
  /// Its key stays in the user's directory.
  private func nextOfUser(
    _ name: AuthorityName,
    in cluster: ClusterSpec,
    after present: ParsedCertificate
  ) throws -> ParsedCertificate? {
    guard let directory = cluster.pki.userAuthorities,
      let next = try UserAuthorities(directory: directory).next(name),
      next.certificate.certificate != present.certificate
    else { return nil }
    let authority = Authority(name: name, certificate: next.certificate, key: next.key)
    try PKIDraftBuilder(cluster: cluster, files: files, issuance: issuance)
      .check(authority, path: next.certificatePath)
    return next.certificate
  }

  /// Switches signing to the new CA, and keeps trusting the old CA.
  ///
  /// `draft` then generates new keys for all its leaf certificates.
  package func signWithNew(_ name: AuthorityName) throws {
    // The keys of user-provided CAs are not in the state directory.
    let hasKey = try files.read(PKIPath.key(name)) != nil
    let getsKey = try files.read(PKIPath.next(name, "key")) != nil
    func copy(_ path: String, _ mode: FileMode, from source: String) throws -> NewFile {
      guard let bytes = try files.read(source) else {
        throw Failure(.state, "\(files.absolute(source)) is missing", remedy: "restore a backup")
      }
      return NewFile(path: path, bytes: bytes, mode: mode)
    }
    var new: [NewFile] = []
    if try files.read(PKIPath.old(name, "crt")) == nil {
      if hasKey { new.append(try copy(PKIPath.old(name, "key"), 0o600, from: PKIPath.key(name))) }
      new.append(try copy(PKIPath.old(name, "crt"), 0o644, from: PKIPath.certificate(name)))
    }
    if getsKey { new.append(try copy(PKIPath.key(name), 0o600, from: PKIPath.next(name, "key"))) }
    new.append(try copy(PKIPath.certificate(name), 0o644, from: PKIPath.next(name, "crt")))
    try files.commit(new)
    if !getsKey { try files.remove([PKIPath.key(name)]) }
    try files.remove([PKIPath.next(name, "crt"), PKIPath.next(name, "key")])
  }

  /// Stops trusting the old CA, and deletes its key.
  package func distrustOld(_ name: AuthorityName) throws {
    if let old = try PKIParser(files: files).certificate(PKIPath.old(name, "crt")) {
      try files.commit([.open(PKIPath.retired(name, Digest(of: old.pem)), old.pem)])
    }
    try files.remove([PKIPath.old(name, "crt"), PKIPath.old(name, "key")])
  }
}

extension PKIFiles {
  /// Removes files, if they exist.
  /// - Throws: `Failure` (`state`).
  func remove(_ paths: [String]) throws {
    for path in paths where unlink(absolute(path)) != 0 && errno != ENOENT {
      throw Failure(
        .state,
        "cannot remove \(absolute(path))",
        why: String(cString: strerror(errno)),
        remedy: "correct the permissions of \(root)"
      )
    }
  }
}
