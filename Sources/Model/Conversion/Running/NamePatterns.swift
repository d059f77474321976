// SPDX-License-Identifier: Apache-2.0

/// Matches a name against a space-separated list of patterns; a final `*` matches any suffix.
enum NamePatterns {
  static func matches(_ name: String, _ list: String) -> Bool {
    list.split(separator: " ").contains {
      $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0
    }
  }
}
