// SPDX-License-Identifier: Apache-2.0

import Essentials
import NIOSSL
import SwiftASN1
package import Values
import X509

/// The fields of an unverified certificate.
package struct PeerCertificate: Sendable, Equatable, CustomStringConvertible {
  /// `CN=eks.us-west-2.amazonaws.com`.
  package let subject: String
  /// `CN=Proxy Authority,O=Example`.
  package let issuer: String
  package let begins: Timestamp
  package let ends: Timestamp

  package init(subject: String, issuer: String, begins: Timestamp, ends: Timestamp) {
    self.subject = subject
    self.issuer = issuer
    self.begins = begins
    self.ends = ends
  }

  /// Returns nil if the certificate cannot be parsed.
  init?(_ certificate: NIOSSLCertificate) {
    guard let bytes = try? certificate.toDERBytes(),
      let parsed = try? Certificate(derEncoded: bytes)
    else { return nil }
    self.init(
      subject: Self.printable(parsed.subject),
      issuer: Self.printable(parsed.issuer),
      begins: Timestamp(seconds: Int64(parsed.notValidBefore.timeIntervalSince1970)),
      ends: Timestamp(seconds: Int64(parsed.notValidAfter.timeIntervalSince1970))
    )
  }

  /// Reads the certificate of the server at `host`; returns nil if that fails.
  package static func of(host: String, port: Int) async -> Self? {
    // Ignore errors: the certificate only adds details to another failure.
    (try? await ServedCertificate.read(host: host, port: port)).flatMap { Self($0) }
  }

  /// Returns why it is not valid at this time, or nil if it is.
  func fault(at now: Timestamp) -> String? {
    if now > ends { return "expired on \(ends)" }
    if now < begins { return "is not valid before \(begins)" }
    return nil
  }

  package var description: String { "\(subject), signed by \(issuer)" }

  private static func printable(_ name: DistinguishedName) -> String {
    let text = String(name.description.prefix(300))
    return text.isEmpty ? "(no name)" : TerminalText.escape(text)
  }
}

/// Converts connection errors of libraries to readable reasons.
package enum ConnectionErrorText {
  package static func text(of error: any Error) -> String {
    switch TrustError(error) {
    case .unsigned: return "its certificate is not signed by the cluster's CA, or not valid now"
    case .otherName: return "its certificate is for other names"
    case .unreadableAuthorities, nil: break
    }
    let text = String(describing: error)
    if text.contains("connectTimeout") { return "no answer within 5 s" }
    if text.contains("deadlineExceeded") { return "no answer in time" }
    if text.contains("Connection refused") { return "connection refused" }
    return text
  }
}
