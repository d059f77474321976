// SPDX-License-Identifier: Apache-2.0

/// A value that is encoded as a string.
package protocol TextCodable: Codable, CustomStringConvertible {
  /// The name of the value's type in errors: `IP address`.
  static var noun: String { get }

  init?(text: String)
}

extension TextCodable {
  /// - Throws: `InvalidValue` if the text is not a valid value.
  package init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard let value = Self(text: text) else { throw InvalidValue(kind: Self.noun, text: text) }
    self = value
  }

  package func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(description)
  }
}

extension TextCodable where Self: LosslessStringConvertible {
  package init?(text: String) { self.init(text) }
}
