// SPDX-License-Identifier: Apache-2.0

extension Timestamp: Codable {
  package init(from decoder: any Decoder) throws {
    guard let time = Self(rfc3339: try String(from: decoder)) else {
      throw DecodingError.dataCorrupted(
        DecodingError.Context(codingPath: decoder.codingPath, debugDescription: "it is no time")
      )
    }
    self = time
  }

  package func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
