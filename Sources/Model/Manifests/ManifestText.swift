// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The line numbers of an object and its fields in a manifest.
package struct ManifestText: Sendable, Equatable {
  package let file: String
  private let lines: Lines

  init(file: String, object: YAMLNode) {
    self.file = file
    lines = Lines(object)
  }

  /// The object's first line, counted from 1.
  package var line: Int { lines.line }

  /// Returns `FILE:LINE` of a field, or of the closest parent that has a line.
  package func position(of field: String?) -> String {
    "\(file):\(line(of: field ?? ""))"
  }

  func line(of field: String) -> Int { lines.find(field[...]).line }
}

/// The line numbers of a value and its children.
private struct Lines: Sendable, Equatable {
  let line: Int
  /// The keys of a mapping, in the order of `parts`.
  private var keys: [String] = []
  private var parts: [Lines] = []

  init(_ node: YAMLNode) {
    line = node.position.line
    switch node.content {
    case .scalar: break
    case .sequence(let items): parts = items.map { Lines($0) }
    case .mapping(let entries):
      keys = entries.map { $0.key }
      parts = entries.map { Lines($0.value) }
    }
  }

  /// Follows a path such as `spec.containers[0].image` as far as it exists.
  ///
  /// Keys can contain dots, so the longest match wins.
  func find(_ path: Substring) -> (line: Int, left: Int) {
    var best = (line: line, left: path.utf8.count)
    let path = path.hasPrefix(".") ? path.dropFirst() : path
    for (index, part) in parts.enumerated() {
      let step = keys.isEmpty ? "[\(index)]" : keys[index]
      guard !step.isEmpty, path.hasPrefix(step) else { continue }
      let rest = path.dropFirst(step.count)
      guard rest.isEmpty || rest.hasPrefix(".") || rest.hasPrefix("[") else { continue }
      let found = part.find(rest)
      if found.left < best.left { best = found }
    }
    return best
  }
}
