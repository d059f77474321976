// SPDX-License-Identifier: Apache-2.0

import Values

extension APIObject {
  /// The values of all `image` fields at any depth, which covers custom resources too.
  package var images: [String] { Self.images(in: content) }

  private static func images(in value: JSONValue) -> [String] {
    let own = value["image"]?.string.map { [$0] } ?? []
    return own + value.object.values.flatMap(images(in:)) + value.array.flatMap(images(in:))
  }
}
