// SPDX-License-Identifier: Apache-2.0

import YAML

/// The size of nodes with their aliases expanded, as the limits count it.
struct ExpandedSize {
  private(set) var values: Int = 0
  private(set) var bytes: Int = 0

  mutating func add(_ node: YAMLNode) {
    values += 1 + node.entries.count
    bytes += node.text?.utf8.count ?? node.entries.reduce(0) { $0 + $1.key.utf8.count }
    for child in node.items + node.entries.map(\.value) { add(child) }
  }
}
