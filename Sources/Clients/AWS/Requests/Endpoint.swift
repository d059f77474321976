// SPDX-License-Identifier: Apache-2.0

import Essentials

/// The URL at which a service listens: scheme, host, port and a prefix for the path of every
/// request.
package struct Endpoint: Sendable, Hashable, CustomStringConvertible {
  /// `http` or `https`.
  package let scheme: String
  /// A name or an address in lower case; an IPv6 address has brackets.
  package let host: String
  package let port: Int?
  /// Empty, or a path that starts with a slash and does not end in one.
  package let path: String

  /// `https://` on `host`.
  package init(host: String) {
    scheme = "https"
    self.host = host
    port = nil
    path = ""
  }

  /// Parses `http[s]://host[:port][/path]`.
  ///
  /// Returns nil for anything else, including user names, queries and fragments.
  package init?(_ text: String) {
    guard let url = URLComponents(string: text, encodingInvalidCharacters: false),
      let scheme = url.scheme?.lowercased(), ["https", "http"].contains(scheme),
      (1...65535).contains(url.port ?? 1),
      let host = url.encodedHost?.lowercased(),
      host.wholeMatch(of: /[a-z0-9._-]+|\[[0-9a-f:.]+\]/) != nil
    else { return nil }
    let path: String = url.percentEncodedPath
    let authority: String = url.port.map { "\(host):\($0)" } ?? host
    guard text.lowercased() == "\(scheme)://\(authority)\(path.lowercased())" else { return nil }
    self.scheme = scheme
    self.host = host
    port = url.port
    self.path = path.hasSuffix("/") ? String(path.dropLast()) : path
  }

  /// The value of the Host header, without the scheme's default port.
  package var authority: String {
    guard let port, port != (scheme == "https" ? 443 : 80) else { return host }
    return "\(host):\(port)"
  }

  package var description: String { "\(scheme)://\(authority)\(path)" }
}
