// SPDX-License-Identifier: Apache-2.0

import SwiftASN1
package import Values
import X509

/// A subject alternative name of a certificate.
package enum SubjectName: Sendable, Hashable, CustomStringConvertible {
  case dns(String)
  case address(IPAddress)

  /// Creates an address if `text` is one, or else a DNS name; Go's verifier needs the right kind.
  package init(_ text: String) {
    self = IPAddress(text).map(Self.address) ?? .dns(text)
  }

  /// The name or address, as in `CertificateFacts.names`.
  package var description: String {
    switch self {
    case .dns(let name): name
    case .address(let address): address.description
    }
  }

  var generalName: GeneralName {
    switch self {
    case .dns(let name): .dnsName(name)
    case .address(let address): .ipAddress(.init(contentBytes: address.octets[...]))
    }
  }
}
