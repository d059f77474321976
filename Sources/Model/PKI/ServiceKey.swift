// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
import Spec
package import Values

/// The Ed25519 key with which the maintenance service logs in to the hosts.
///
/// Source: openssh/openssh-portable, PROTOCOL.key.
package struct ServiceKey: Sendable, Equatable {
  /// The private key as `ssh -i` reads it.
  package let file: Sensitive
  /// `ssh-ed25519 BASE64`.
  package let publicKey: String

  private static let label: String = "OPENSSH PRIVATE KEY"
  /// The position of the private key among the decoded bytes of `file`.
  private static let seed: Range<Int> = 161..<193

  /// Generates a key.
  package init() { self.init(Curve25519.Signing.PrivateKey()) }

  private init(_ key: Curve25519.Signing.PrivateKey) {
    func string(_ bytes: some Collection<UInt8>) -> [UInt8] {
      withUnsafeBytes(of: UInt32(bytes.count).bigEndian) { Array($0) } + Array(bytes)
    }
    let point: Data = key.publicKey.rawRepresentation
    let blob: [UInt8] = string("ssh-ed25519".utf8) + string(point)
    // Two equal check numbers, the key pair, an empty comment, and padding to a multiple of 8.
    let secret: [[UInt8]] = [
      Array(repeating: 0, count: 8), blob, string(key.rawRepresentation + point), string("".utf8),
      [1, 2, 3, 4, 5],
    ]
    // No cipher, no key derivation, no options for it, and one key.
    let parts: [[UInt8]] = [
      Array("openssh-key-v1\0".utf8), string("none".utf8), string("none".utf8), string("".utf8),
      [0, 0, 0, 1], string(blob), string(Array(secret.joined())),
    ]
    let text: String = Data(parts.joined())
      .base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed])
    file = Sensitive("-----BEGIN \(Self.label)-----\n\(text)\n-----END \(Self.label)-----\n")
    publicKey = "ssh-ed25519 \(Data(blob).base64EncodedString())"
  }

  /// Returns nil unless `bytes` are the `file` of a generated key.
  init?(file bytes: [UInt8]) {
    let lines: [Substring] = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    guard let data = Data(base64Encoded: lines.dropFirst().dropLast().joined()),
      data.count >= Self.seed.upperBound,
      let key = try? Curve25519.Signing.PrivateKey(rawRepresentation: data[Self.seed])
    else { return nil }
    self.init(key)
    guard file.reveal() == bytes else { return nil }
  }
}

extension PKIPath {
  static let serviceKey: String = "maintenance.key"
}

extension PKIParser {
  /// Returns the service's key; nil if there is none, or if `cluster` does not use it.
  func serviceKey(of cluster: ClusterSpec) throws -> ServiceKey? {
    guard cluster.maintenance.generatesKey, let bytes = try files.read(PKIPath.serviceKey) else {
      return nil
    }
    guard let key = ServiceKey(file: bytes) else {
      throw Failure(
        .state,
        "\(files.absolute(PKIPath.serviceKey)) is damaged",
        why: "it is not an SSH key that Kubewright has written",
        remedy: "restore it from a backup; or remove it, so that `kubewright up` makes a new key"
      )
    }
    return key
  }
}

extension PKIStore {
  /// Whether the directory has a key for the service, even if the spec no longer uses it.
  package func hasServiceKey() throws -> Bool { try files.read(PKIPath.serviceKey) != nil }

  /// Removes the service's key, so that `draft` generates another.
  package func removeServiceKey() throws { try files.remove([PKIPath.serviceKey]) }
}
