// SPDX-License-Identifier: Apache-2.0

import Values

/// Detects stray characters from web page copy-and-paste, or from a wrong encoding.
enum StrayCharacter {
  /// Returns the error for a character that is invisible or looks like a space; nil for others.
  static func invisible(_ character: Unicode.Scalar, at position: SourcePosition) -> YAMLError? {
    let advice: String
    switch character.value {
    case 0xA0, 0x2007, 0x202F: advice = "a no-break space: replace it with a normal space"
    case 0x2000...0x200A, 0x3000: advice = "a typographic space: replace it with a normal space"
    case 0x200B, 0x2060, 0xFEFF: advice = "an invisible character: remove it"
    default: return nil
    }
    return YAMLError(at: position, "\(name(character.value)) is \(advice)")
  }

  /// `U+00A0`.
  static func name(_ character: UInt32) -> String {
    let digits = String(character, radix: 16, uppercase: true)
    return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
  }

  /// Returns the error for an invisible character where YAML expects a space or a line break.
  ///
  /// `characters` begin at `start`. Between words, such a character can be intended.
  static func misplaced(in characters: [Unicode.Scalar], at start: SourcePosition) -> YAMLError? {
    for (index, character) in characters.enumerated() where !character.isASCII {
      guard
        index == 0 || index == characters.count - 1
          || " :-,".unicodeScalars.contains(characters[index - 1])
      else { continue }
      let position = SourcePosition(
        file: start.file,
        line: start.line,
        column: start.column + index
      )
      if let fault = invisible(character, at: position) { return fault }
    }
    return nil
  }

  /// Returns the error for a stray character in a key or a value.
  fileprivate static func fault(in text: String, at start: SourcePosition, isPlain: Bool)
    -> YAMLError?
  {
    guard text.utf8.count != text.utf16.count else { return nil }
    if text.unicodeScalars.contains("\u{FFFD}") {
      return YAMLError(at: start, "a byte here is not UTF-8: save the file as UTF-8")
    }
    return isPlain ? misplaced(in: Array(text.unicodeScalars), at: start) : nil
  }
}

extension YAMLNode {
  /// The error for the first key or value with an invalid byte, or with an invisible character in
  /// place of a space.
  package var strayCharacter: YAMLError? {
    switch content {
    case .scalar(let scalar):
      return StrayCharacter.fault(in: scalar.text, at: position, isPlain: scalar.style == .plain)
    case .sequence(let items):
      for item in items { if let fault = item.strayCharacter { return fault } }
    case .mapping(let entries):
      for entry in entries {
        let ofKey = StrayCharacter.fault(in: entry.key, at: entry.keyPosition, isPlain: true)
        if let fault = ofKey ?? entry.value.strayCharacter { return fault }
      }
    }
    return nil
  }
}
