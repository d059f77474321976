// SPDX-License-Identifier: Apache-2.0

import Values

/// A setting that a Kubernetes binary rejects.
package enum RejectedSetting: Sendable, Equatable {
  /// A flag without its dashes, and the binary's flag with the most similar name.
  case flag(String, successor: String?)
  /// A field of its configuration file; a dot separates levels.
  case field(String)
  /// The binary's own error message, for example about a value.
  case other(String)

  /// The error text that follows the binary's name, such as "does not know the flag --x".
  var what: String {
    switch self {
    case .flag(let name, _): TerminalText.escape("does not know the flag --\(name)")
    case .field(let name): TerminalText.escape("does not know the configuration field \(name)")
    case .other: "does not accept its settings"
    }
  }

  var why: String? {
    switch self {
    case .flag(_, let successor?):
      TerminalText.escape("its likely replacement is the flag --\(successor)")
    case .flag: "it has no other flag with a similar name"
    case .field: nil
    case .other(let words): TerminalText.escape(words)
    }
  }
}
