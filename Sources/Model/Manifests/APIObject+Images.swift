// SPDX-License-Identifier: Apache-2.0

import Values

extension APIObject {
  /// The value of each field `image`, at any depth, so that custom resources count too.
  package var images: [String] { Self.images(in: content) }

  private static func images(in value: JSONValue) -> [String] {
    let own = value["image"]?.string.map { [$0] } ?? []
    return own + value.object.values.flatMap(images(in:)) + value.array.flatMap(images(in:))
  }
}
