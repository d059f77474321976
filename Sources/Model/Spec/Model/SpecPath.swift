// SPDX-License-Identifier: Apache-2.0

import Values

/// The path to a key of the file: `spec.hosts[2].ssh.port`.
package struct SpecPath: Sendable, Hashable, CustomStringConvertible {
  package enum Step: Sendable, Hashable {
    case key(String)
    case index(Int)
  }

  package private(set) var steps: [Step]

  package init(_ keys: String...) {
    steps = keys.map(Step.key)
  }

  init(steps: [Step]) {
    self.steps = steps
  }

  /// A host by its index in the file, counted from 0.
  static func host(_ index: Int) -> Self {
    Self("spec", "hosts")[index]
  }

  package subscript(_ key: String) -> Self { Self(steps: steps + [.key(key)]) }
  package subscript(_ index: Int) -> Self { Self(steps: steps + [.index(index)]) }

  /// nil for the whole file.
  var parent: Self? {
    steps.isEmpty ? nil : Self(steps: Array(steps.dropLast()))
  }

  package var description: String {
    var text = ""
    for step in steps {
      switch step {
      case .index(let index): text += "[\(index)]"
      case .key(let key) where key.utf8.allSatisfy({ $0.isLetter || $0.isDigit || $0 == 45 }):
        text += text.isEmpty ? key : ".\(key)"
      // Such as `CONF_DIR` in a topology file.
      case .key(let key) where text.isEmpty && key.utf8.allSatisfy({ $0.isLetter || $0 == 95 }):
        text = key
      case .key(let key): text += "[\(Excerpt.quoted(key))]"
      }
    }
    return text
  }
}
