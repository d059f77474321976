// SPDX-License-Identifier: Apache-2.0

import NIOSSL
package import Values

/// Why a server's certificate was rejected.
package enum TrustError: Sendable, Equatable {
  /// The certificate is not signed by a trusted CA, or not valid now.
  case unsigned
  /// The certificate does not match the host name.
  case otherName
  /// The trusted CA certificates cannot be read.
  case unreadableAuthorities

  /// Returns nil for other errors.
  package init?(_ error: any Error) {
    if error as? NIOSSLExtraError == .failedToValidateHostname {
      self = .otherName
    } else if case .handshakeFailed(let reason) = error as? NIOSSLError {
      // NIOSSL exposes the error code only in its description.
      guard String(describing: reason).contains("CERTIFICATE_VERIFY_FAILED") else { return nil }
      self = .unsigned
    } else if error is BoringSSLError || error as? NIOSSLError == .failedToLoadCertificate {
      self = .unreadableAuthorities
    } else {
      return nil
    }
  }

  /// Returns the failure with its remedy.
  ///
  /// `shown` is the host's certificate, if it could be read. `proxy` is the proxy that was used, as
  /// in "the proxy http://proxy:3128".
  package func failure(
    host: String,
    shown: PeerCertificate?,
    proxy: String? = nil,
    authorities: Authorities,
    now: Timestamp
  ) -> Failure {
    let trusted = "the trusted CAs are in \(authorities.path)"
    let way = proxy.map { "connected through \($0)" }
    if self == .unreadableAuthorities {
      return Failure(
        .preflight,
        "the CA certificates in \(authorities.path) cannot be used",
        remedy:
          "reinstall the package ca-certificates, or set another PEM file of CA certificates: "
          + Self.naming(authorities)
      )
    }
    if let shown, let fault = shown.fault(at: now) {
      return Failure(
        .unreachable,
        "the certificate of \(host) \(fault)",
        why: "\(shown); this machine's clock says \(now)",
        remedy:
          "if this machine's clock is wrong, correct it (timedatectl set-ntp true); otherwise the"
          + " certificate of \(host), or of a proxy in front of it, must be renewed"
      )
    }
    let seen = shown.map { "it is \($0)" }
    if self == .otherName {
      return Failure(
        .unreachable,
        "the certificate of \(host) is for other names",
        why: [seen, way].compactMap(\.self).joined(separator: "\n"),
        remedy:
          "check whether the name resolves to the right server, and whether a proxy or a login"
          + " portal answers instead"
      )
    }
    return Failure(
      .unreachable,
      "the certificate of \(host) is not signed by a CA that this machine trusts",
      why: [seen, way, trusted].compactMap(\.self).joined(separator: "\n"),
      remedy: "if a proxy or firewall decrypts TLS, trust its CA: add it to this machine's CAs"
        + " (update-ca-certificates, update-ca-trust), or set a PEM file that also has it: "
        + Self.naming(authorities)
    )
  }

  private static func naming(_ authorities: Authorities) -> String {
    authorities.variables.map { "\($0)=FILE" }.joined(separator: " or ")
  }
}
