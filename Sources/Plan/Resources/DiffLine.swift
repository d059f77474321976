// SPDX-License-Identifier: Apache-2.0

/// A line of a unified diff.
package enum DiffLine: Sendable, Equatable {
  /// The first header; `isRedacted` if placeholders stand for some of the old values.
  case oldName(String, isRedacted: Bool)
  case newName(String)
  case kept(String)
  case removed(String)
  case added(String)
  /// The header of a hunk, or a remark about the lines around it.
  case note(String)

  package var text: String {
    switch self {
    case .oldName(let name, _): "--- " + name
    case .newName(let name): "+++ " + name
    case .kept(let line): " " + line
    case .removed(let line): "-" + line
    case .added(let line): "+" + line
    case .note(let text): text
    }
  }
}
