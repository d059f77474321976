// SPDX-License-Identifier: Apache-2.0

import Values

/// Format 3 has no `usesNodeKeys`, which said nothing about the cluster.
enum Format3 {
  static func record(from old: JSONValue) -> JSONValue {
    var record: [String: JSONValue] = old.object
    record["format"] = .integer(3)
    record["usesNodeKeys"] = nil
    return .object(record)
  }
}
