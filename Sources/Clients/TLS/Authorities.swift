// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Values

/// The certificate authorities that this machine trusts for HTTPS.
package struct Authorities: Sendable, Equatable {
  /// A PEM file of certificates, or a directory with files that are named by their hashes.
  package let path: String
  /// The environment variables that can name another file, in order of precedence.
  package let variables: [String]

  /// Whether `path` is a directory.
  package let isDirectory: Bool

  /// The files and directories of common distributions.
  ///
  /// Source: Go 1.24, crypto/x509/root_linux.go; the directory is for systems without a file.
  package static let usualPlaces = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/cacert.pem",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem", "/etc/ssl/certs",
  ]

  /// Returns the CA bundle that one of `variables` names, or else the first of `places` that has
  /// certificates.
  ///
  /// `SSL_CERT_DIR` is tried before `places`. OpenSSL and curl read it and `SSL_CERT_FILE` too.
  ///
  /// - Throws: `Failure`: `invalidInput` if a variable names an unusable file, `preflight` if there
  ///   are no authorities.
  package static func find(
    variables: [String] = ["SSL_CERT_FILE"],
    environment: [String: String],
    places: [String] = usualPlaces
  ) throws(Failure) -> Self {
    for variable in variables {
      guard let path = environment[variable], !path.isEmpty else { continue }
      do {
        return Self(path: path, variables: variables, isDirectory: try isDirectory(path))
      } catch {
        throw Failure(
          .invalidInput,
          "\(variable) does not name a file of CA certificates",
          why: "\(path) \(error.text)",
          remedy: "set it to a PEM file of CA certificates, or unset it"
        )
      }
    }
    var seen: [String] = []
    let directory = environment["SSL_CERT_DIR"].flatMap { $0.isEmpty ? nil : $0 }
    for path in [directory].compactMap(\.self) + places {
      do {
        return Self(path: path, variables: variables, isDirectory: try isDirectory(path))
      } catch {
        seen.append("\(path) \(error.text)")
      }
    }
    throw Failure(
      .preflight,
      "cannot verify HTTPS servers: this machine has no CA certificates",
      why: seen.joined(separator: "\n"),
      remedy: "install the package ca-certificates, or set a PEM file of CA certificates: "
        + variables.map { "\($0)=FILE" }.joined(separator: " or ")
    )
  }

  /// Why a path cannot be used; messages prefix this text with the path.
  private struct Fault: Error {
    let text: String
  }

  /// Returns whether `path` is a directory; throws if it has no certificates.
  private static func isDirectory(_ path: String) throws(Fault) -> Bool {
    guard let kind = PathKind(at: path) else { throw Fault(text: "does not exist") }
    let isDirectory = kind == .directory
    if isDirectory {
      let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
      guard names.contains(where: isHashed) else {
        throw Fault(text: "has no certificates that are named by their hashes")
      }
    } else {
      guard let bytes = FileManager.default.contents(atPath: path) else {
        throw Fault(text: "cannot be read")
      }
      guard String(decoding: bytes, as: UTF8.self).contains("-----BEGIN ") else {
        throw Fault(text: "has no certificate")
      }
    }
    return isDirectory
  }

  /// Whether this is a hashed file name that OpenSSL looks up in a CA directory: `0a1b2c3d.0`.
  private static func isHashed(_ name: String) -> Bool {
    let parts = name.split(separator: ".")
    return parts.count == 2 && parts[0].count == 8 && parts[0].allSatisfy(\.isHexDigit)
      && parts[1].allSatisfy(\.isNumber)
  }
}
