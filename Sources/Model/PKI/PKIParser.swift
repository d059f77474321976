// SPDX-License-Identifier: Apache-2.0

import Essentials
import SwiftASN1
import Values
import X509

/// Parses the store's files; a damaged file is an error and is never replaced.
struct PKIParser: Sendable {
  let files: PKIFiles

  private static let damagedRemedy =
    "restore it from a backup; Kubewright never replaces damaged files"

  func key(_ path: String) throws -> SigningKey? {
    guard let bytes = try files.read(path) else { return nil }
    return try Self.key(bytes, path: files.absolute(path))
  }

  /// - Throws: `Failure` (`state`), which does not quote the content.
  static func key(_ bytes: [UInt8], path: String) throws -> SigningKey {
    guard let key = SigningKey(pem: bytes) else {
      throw Failure(
        .state,
        "\(path) is damaged",
        why: "it is not one unencrypted private key in PEM",
        remedy: damagedRemedy
      )
    }
    return key
  }

  func certificate(_ path: String) throws -> ParsedCertificate? {
    guard let bytes = try files.read(path) else { return nil }
    return try Self.certificate(bytes, path: files.absolute(path))
  }

  static func certificate(_ bytes: [UInt8], path: String) throws -> ParsedCertificate {
    do {
      return try ParsedCertificate(pem: bytes)
    } catch {
      throw Failure(
        .state,
        "\(path) is damaged",
        why: "it is not one certificate in PEM",
        remedy: damagedRemedy
      )
    }
  }

  /// - Throws: `Failure` (`state`) if an extension cannot be read.
  static func facts(of certificate: ParsedCertificate, path: String) throws -> CertificateFacts {
    do {
      return try CertificateFacts(certificate.certificate)
    } catch {
      throw Failure(
        .state,
        "\(path) is damaged",
        why: "an extension of the certificate cannot be read",
        remedy: damagedRemedy
      )
    }
  }

  /// The keys of the secrets encryption configuration, the newest first: `key2`, `key1`.
  ///
  /// A key file may start with `NAME:`, which is how the keys of an adopted cluster keep their
  /// names.
  ///
  /// A key that some API servers do not have yet comes last, because they encrypt with the first
  /// key.
  func encryptionKeys() throws -> [EncryptionKey] {
    let paths =
      try files.numbers(with: ".key").sorted(by: >).map { ($0, PKIPath.encryptionKey($0)) }
      + files.numbers(with: ".new").map { ($0, PKIPath.newEncryptionKey($0)) }
    return try paths.map { try encryptionKey($0, at: $1) }
  }

  func encryptionKey(_ number: Int, at path: String) throws -> EncryptionKey {
    let text = String(decoding: try files.read(path) ?? [], as: UTF8.self)
    let line = text.hasSuffix("\n") ? text.dropLast() : text[...]
    let parts = line.split(separator: ":", maxSplits: 1).map(String.init)
    let base64 = parts.last ?? ""
    guard Data(base64Encoded: base64)?.count == 32 else {
      throw Failure(
        .state,
        "\(files.absolute(path)) is damaged",
        why: "it is not 32 bytes in base64",
        remedy: Self.damagedRemedy
      )
    }
    return EncryptionKey(
      name: parts.count > 1 ? parts[0] : "key\(number)",
      secret: Sensitive(base64)
    )
  }
}
