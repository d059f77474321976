// SPDX-License-Identifier: Apache-2.0

import Values

/// Converts stored data of each earlier format into the current format.
///
/// Directories, backups and shared state all pass through these pure functions. A step knows the
/// keys of its own two formats, and never uses today's types for the record or the spec.
package enum Migrations {
  /// Returns a record of `format` in the format `StateRecord.format`.
  static func record(_ stored: JSONValue, from format: Int) -> JSONValue {
    var record: JSONValue = stored
    if format < 1 { record = Format1.record(from: record) }
    if format < 2 { record = Format2.record(from: record) }
    if format < 3 { record = Format3.record(from: record) }
    return record
  }

  /// Returns the text of a spec as the current format stores it; a current text stays the same.
  package static func spec(_ text: String) -> String { Format2.spec(from: text) }
}
