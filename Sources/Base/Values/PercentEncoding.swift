// SPDX-License-Identifier: Apache-2.0

extension Sequence<UInt8> {
  /// Percent-encodes each byte except ASCII letters, digits and `kept`, in upper-case hexadecimal.
  ///
  /// The default keeps exactly the unreserved characters of RFC 3986, as AWS's signatures require.
  package func percentEncoded(keeping kept: String = "-._~") -> String {
    map { (byte: UInt8) -> String in
      byte.isLetterOrDigit || kept.utf8.contains(byte)
        ? String(UnicodeScalar(byte)) : "%" + Hex.encode([byte]).uppercased()
    }.joined()
  }
}

extension StringProtocol {
  /// The text as one segment of a URL's path, or as a name or value in its query.
  package var percentEncoded: String { utf8.percentEncoded() }
}
