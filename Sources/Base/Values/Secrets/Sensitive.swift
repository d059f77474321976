// SPDX-License-Identifier: Apache-2.0

/// A secret, which logs, plans and errors must not show.
package struct Sensitive: Sendable, Hashable, CustomStringConvertible, CustomDebugStringConvertible,
  CustomReflectable
{
  private let bytes: [UInt8]

  package init(_ bytes: [UInt8]) {
    self.bytes = bytes
  }

  package init(_ text: String) {
    bytes = Array(text.utf8)
  }

  /// Returns the secret, which callers may write only to 0600 files or to standard input.
  package func reveal() -> [UInt8] { bytes }

  /// Returns the secret as text, for text formats such as PEM and YAML.
  package func revealText() -> String { String(decoding: bytes, as: UTF8.self) }

  /// A placeholder that is the same for all secrets, because a digest would let somebody guess a
  /// password.
  package var description: String { "<secret>" }
  package var debugDescription: String { description }
  package var customMirror: Mirror { Mirror(self, children: []) }
}
