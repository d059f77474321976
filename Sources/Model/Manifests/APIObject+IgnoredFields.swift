// SPDX-License-Identifier: Apache-2.0

package import Values

extension APIObject {
  /// Returns the object with the values that `live` has in its `ignoredFields`.
  ///
  /// These fields then cause no diff, and an unrelated update does not reset them.
  package func keepingIgnoredFields(of live: JSONValue) -> Self {
    var object: APIObject = self
    for pointer in ignoredFields {
      let path: [String] = pointer.split(separator: "/").map {
        String($0).replacing("~1", with: "/").replacing("~0", with: "~")
      }
      object.content = object.content.taking(path[...], from: live)
    }
    return object
  }
}

extension JSONValue {
  /// Returns this value with the part at `path` copied from `live`, or removed if `live` lacks it.
  fileprivate func taking(_ path: ArraySlice<String>, from live: JSONValue) -> JSONValue {
    guard let key = path.first else { return live }
    let rest: ArraySlice<String> = path.dropFirst()
    switch self {
    case .object(var members, let order):
      if rest.isEmpty {
        members[key] = live[key]
      } else if let other = live[key] {
        members[key] = members[key]?.taking(rest, from: other)
      }
      return .object(members, order: order)
    case .array(var items):
      for (index, item) in items.enumerated() where key == "*" || key == String(index) {
        // Other clients may have added items, so match by name before position.
        let other: JSONValue? =
          item["name"] == nil ? live[index] : live.array.first { $0["name"] == item["name"] }
        if let other { items[index] = item.taking(rest, from: other) }
      }
      return .array(items)
    default: return self
    }
  }
}
