// SPDX-License-Identifier: Apache-2.0

import Values

/// A setting that a Kubernetes binary rejects.
package enum RejectedSetting: Sendable, Equatable {
  case unknown(Setting, successor: Setting?)
  /// The binary's own error message, for example about a value.
  case other(String)

  package enum Setting: Sendable, Equatable, CustomStringConvertible {
    /// A flag, without its dashes.
    case flag(String)
    /// A field of its configuration file; a dot separates levels.
    case field(String)

    package var description: String {
      switch self {
      case .flag(let name): "the flag --\(name)"
      case .field(let name): "the configuration field \(name)"
      }
    }
  }

  /// The error text that follows the binary's name, such as "does not know the flag --x".
  var what: String {
    switch self {
    case .unknown(let setting, _): TerminalText.escape("does not know \(setting)")
    case .other: "does not accept its settings"
    }
  }

  var why: String {
    switch self {
    case .unknown(_, let successor?): TerminalText.escape("its likely replacement is \(successor)")
    case .unknown: "it has no other setting with a similar name"
    case .other(let words): TerminalText.escape(words)
    }
  }
}

/// Compares names of settings by their words, because Kubernetes renames them word by word.
package enum SimilarNames {
  /// Returns the candidates that resemble `name`, the most similar first.
  ///
  /// Two names are similar if they share more than half of their combined words. Exactly half is
  /// enough if one name contains all words of the other.
  package static func to(_ name: String, among candidates: Set<String>) -> [String] {
    let own = words(name)
    return candidates.compactMap { candidate -> (share: Double, name: String)? in
      let other = words(candidate)
      let common = own.intersection(other).count
      let share = Double(common) / Double(max(1, own.union(other).count))
      return share > 0.5 || share == 0.5 && common == min(own.count, other.count)
        ? (share, candidate) : nil
    }
    .sorted { ($1.share, $0.name) < ($0.share, $1.name) }.map(\.name)
  }

  /// `experimental-client-ca-file` and `clientCAFile` have the same words.
  private static func words(_ name: String) -> Set<String> {
    let letters = Array(name)
    var text = ""
    for (index, letter) in letters.enumerated() {
      if letter.isUppercase, index > 0,
        !letters[index - 1].isUppercase || letters.dropFirst(index + 1).first?.isLowercase == true
      {
        text += "-"
      }
      text += letter.lowercased()
    }
    return Set(text.split(separator: "-").map(String.init)).subtracting(["experimental"])
  }
}
