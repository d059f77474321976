// SPDX-License-Identifier: Apache-2.0

import Values

/// A directory with the user's own CAs, named as in kubeadm.
///
/// Kubewright only reads it, and copies no keys from it to the state directory. `ca.next.crt` and
/// `ca.next.key` replace `ca.crt` and `ca.key`.
struct UserAuthorities: Sendable {
  let directory: String

  struct Entry: Sendable {
    var certificate: ParsedCertificate
    var certificatePath: String
    var key: SigningKey?
  }

  /// Returns the CAs in the directory; Kubewright creates the others.
  ///
  /// `present` are the CAs that the cluster uses. If one matches a `.next` certificate, as it does
  /// after a rotation, the `.next` files are used.
  /// - Throws: `Failure` (`state`) if there is none, a file is damaged or a certificate is missing.
  func read(present: [AuthorityName: ParsedCertificate]) throws -> [AuthorityName: Entry] {
    var found: [AuthorityName: Entry] = [:]
    for name in AuthorityName.allCases {
      if let next = try next(name), next.certificate.certificate == present[name]?.certificate {
        found[name] = next
      } else {
        found[name] = try entry(name, suffix: "")
      }
    }
    guard try !found.isEmpty || AuthorityName.allCases.contains(where: { try next($0) != nil })
    else {
      throw Failure(
        .state,
        "\(directory) has no CA certificate",
        remedy: "put ca.crt there (or etcd-ca.crt, front-proxy-ca.crt), and ca.key if Kubewright "
          + "should sign certificates; or remove pki.userAuthorities from the spec"
      )
    }
    return found
  }

  /// Returns the CA that replaces another; nil if there is none.
  func next(_ name: AuthorityName) throws -> Entry? { try entry(name, suffix: ".next") }

  private func entry(_ name: AuthorityName, suffix: String) throws -> Entry? {
    for base in Self.bases(of: name) {
      if let entry = try entry("\(directory)/\(base)\(suffix)") { return entry }
    }
    return nil
  }

  private static func bases(of name: AuthorityName) -> [String] {
    switch name {
    case .cluster: ["ca"]
    case .etcd: ["etcd-ca", "etcd/ca"]
    case .frontProxy: ["front-proxy-ca"]
    }
  }

  private func entry(_ base: String) throws -> Entry? {
    let certificatePath = "\(base).crt"
    let keyPath = "\(base).key"
    let key = try PKIFiles.readNamed(keyPath).map { try PKIParser.key($0, path: keyPath) }
    guard let bytes = try PKIFiles.readNamed(certificatePath) else {
      guard key == nil else {
        throw Failure(
          .state,
          "\(certificatePath) is missing",
          why: "its key \(keyPath) exists",
          remedy: "put the certificate beside the key"
        )
      }
      return nil
    }
    return Entry(
      certificate: try PKIParser.certificate(bytes, path: certificatePath),
      certificatePath: certificatePath,
      key: key
    )
  }
}

extension PKIStore {
  /// Reads the user's own CAs in `directory`, without a state directory.
  /// - Throws: `Failure` (`state`) if there is none, or a file is damaged or missing.
  package static func check(userAuthorities directory: String) throws {
    let authorities = UserAuthorities(directory: directory)
    _ = try authorities.read(present: [:])
    for name in AuthorityName.allCases { _ = try authorities.next(name) }
  }
}
