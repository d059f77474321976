// SPDX-License-Identifier: Apache-2.0

/// The error for text that does not decode as the expected kind of value.
package struct InvalidValue: Error, Sendable, Equatable, CustomStringConvertible {
  package let kind: String
  package let text: String

  package var description: String { "'\(text)' is not a valid \(kind)" }
}
