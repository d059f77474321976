// SPDX-License-Identifier: Apache-2.0

import Values

/// The values of one file, and which of them were encrypted.
struct ValuesFile: Sendable {
  let values: JSONValue
  /// The values with a placeholder for each encrypted string and number.
  private(set) var placeholders: JSONValue
  private(set) var decrypted: [Sensitive] = []

  init(_ values: JSONValue) {
    self.values = values
    placeholders = values
  }

  /// `stored` is the document before its decryption: SOPS can leave some values unencrypted.
  init(_ values: JSONValue, stored: JSONValue?) {
    self.init(values)
    let replaced = replacing(values, stored: stored)
    placeholders = replaced
  }

  private mutating func replacing(_ value: JSONValue, stored: JSONValue?) -> JSONValue {
    guard value != stored else { return value }
    switch value {
    case .object:
      return .ordered(
        value.entries.map { (key: $0.key, value: replacing($0.value, stored: stored?[$0.key])) }
      )
    case .array(let items):
      return .array(items.indices.map { replacing(items[$0], stored: stored?[$0]) })
    case .string(let text) where !text.isEmpty:
      decrypted.append(Sensitive(text))
      // This placeholder is valid as a name and as base64, and long enough for most keys.
      return "encryptedvalueencryptedvalue0000"
    case .number, .largeInteger:
      decrypted.append(Sensitive(value.encoded))
      return 97
    default: return value
    }
  }
}
