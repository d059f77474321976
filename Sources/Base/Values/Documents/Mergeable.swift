// SPDX-License-Identifier: Apache-2.0

/// A document that supports merge patches.
package protocol Mergeable {
  associatedtype Key: Hashable

  var isNull: Bool { get }
  /// The members of a mapping in their order; nil for anything else.
  var members: [(key: Key, value: Self)]? { get }
  /// Returns this mapping with other members.
  func withMembers(_ members: [(key: Key, value: Self)]) -> Self
}

extension Mergeable {
  /// Returns this document after a JSON merge patch (RFC 7396).
  ///
  /// Mappings merge, null removes a member, and any other value replaces it, including lists.
  /// Members keep their order, and new members come last. Duplicate keys in the patch are
  /// preserved.
  package func merging(_ patch: Self) -> Self { Self.merge(patch, into: self) }

  private static func merge(_ patch: Self, into base: Self?) -> Self {
    guard let changes = patch.members else { return patch }
    var result: [(key: Key, value: Self)?] = base?.members ?? []
    var places = Dictionary(result.enumerated().map { ($1?.key, $0) }) { first, _ in first }
    for (key, change) in changes {
      if let place = places.removeValue(forKey: key) {
        result[place] = change.isNull ? nil : (key, merge(change, into: result[place]?.value))
      } else if !change.isNull {
        result.append((key, merge(change, into: nil)))
      }
    }
    return patch.withMembers(result.compactMap { $0 })
  }
}
