// SPDX-License-Identifier: Apache-2.0

import Values

/// The summary of a change in plans: `mode 0644 -> 0600, owner root -> etcd`.
struct Differences {
  private var parts: [String] = []

  var isEmpty: Bool { parts.isEmpty }
  var summary: String { parts.joined(separator: ", ") }

  mutating func add(_ text: String) {
    parts.append(text)
  }

  mutating func compare(_ name: String, _ found: String?, _ wanted: String) {
    guard found != wanted else { return }
    parts.append("\(name) \(TerminalText.escape(found ?? "none")) -> \(wanted)")
  }

  /// Compares mode, owner and group; the owner and the group may be numbers.
  mutating func compare(_ found: Observation, mode: FileMode, owner: String, group: String) {
    compare("mode", found["mode"], mode.description)
    if found["uid"] != owner { compare("owner", found["owner"], owner) }
    if found["gid"] != group { compare("group", found["group"], group) }
  }

  /// Compares the types of files; returns false if they differ, because the rest is not comparable.
  mutating func compareType(_ found: Observation, _ wanted: String) -> Bool {
    guard found["type"] != wanted else { return true }
    compare("type", found["type"], wanted)
    return false
  }
}

extension Int {
  /// `1 line`, `2 lines`.
  package func counting(_ noun: String, plural: String? = nil) -> String {
    "\(self) \(self == 1 ? noun : plural ?? noun + "s")"
  }
}
