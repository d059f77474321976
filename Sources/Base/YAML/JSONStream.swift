// SPDX-License-Identifier: Apache-2.0

import Values

/// Turns JSON into YAML with the same values on the same lines.
///
/// Most JSON is valid YAML. These constructs are not, but kubectl accepts them: concatenated
/// objects (`jq '.items[]'`), surrogate pairs (Python's `json.dump`), tabs outside of objects, long
/// keys, and some characters in strings that YAML forbids or treats as line breaks.
struct JSONStream {
  private let text: UnsafePointer<UInt8>
  private let count: Int
  private var copy: EditedCopy
  private var index = 0

  /// Returns nil if the text is not a JSON array, and does not look like JSON objects.
  static func yaml(_ text: UnsafeBufferPointer<UInt8>) -> [UInt8]? {
    guard let base = text.baseAddress else { return nil }
    var stream = Self(text: base, count: text.count, copy: EditedCopy(of: text))
    if text.first(where: { $0 > 0x20 }) == UInt8(ascii: "[") {
      guard JSONValue.parse(Array(text)) != nil else { return nil }
      var owesLine: Bool = false
      // Start at depth 1, so that no closing brace ends the rewriting.
      _ = stream.object(depth: 1, owesLine: &owesLine)
      return stream.copy.finished()
    }
    return stream.rewrite() ? stream.copy.finished() : nil
  }

  private mutating func rewrite() -> Bool {
    var objects = 0
    var lineStart = true
    var owesLine = false
    while index < count {
      switch text[index] {
      case 0x0A, 0x0D: lineStart = true
      // Whitespace before `---` would turn the separator into a string.
      case 0x09, 0x20: copy.replace(index..<index + 1, with: "")
      case UInt8(ascii: "{"):
        if objects > 0 { copy.replace(index..<index, with: lineStart ? "--- " : "\n--- ") }
        owesLine = owesLine || !lineStart
        guard object(owesLine: &owesLine) else { return false }
        objects = objects + 1
        lineStart = false
      default: return false
      }
      index += 1
    }
    return objects > 0
  }

  /// Moves to the brace that closes an object; `owesLine`: whether to remove one line break.
  private mutating func object(depth: Int = 0, owesLine: inout Bool) -> Bool {
    var depth: Int = depth
    while index < count {
      let byte = text[index]
      if byte == 0x22 {
        if isComplexKey { copy.replace(index..<index, with: "? ") }
        guard string() else { return false }
      } else if byte == 0x7B {
        depth += 1
      } else if byte == 0x7D {
        depth -= 1
        if depth == 0 { return true }
      } else if byte == 0x23 || byte == 0x25 || byte == 0x27 {
        // Comments, directives and single quotes are YAML, and can contain braces.
        return false
      } else if byte == 0x09 {
        copy.replace(index..<index + 1, with: " ")
      } else if byte == 0x0A, owesLine {
        copy.replace((text[index - 1] == 0x0D ? index - 1 : index)..<index + 1, with: " ")
        owesLine = false
      }
      index += 1
    }
    return false
  }

  /// Whether the string that begins here is a key that YAML accepts only after `?`.
  ///
  /// Other keys have their colon on the same line, within 1,024 characters. Escaping can make a
  /// key four times as long.
  private var isComplexKey: Bool {
    var end = index + 1
    while end < count, text[end] != 0x22 { end += text[end] == 0x5C ? 2 : 1 }
    end += 1
    var isBroken = false
    while end < count, text[end] <= 0x20 {
      isBroken = isBroken || text[end] == 0x0A || text[end] == 0x0D
      end += 1
    }
    return end < count && text[end] == 0x3A && (isBroken || end - index > 250)
  }

  /// Moves to the quote that closes a string.
  private mutating func string() -> Bool {
    index += 1
    while index < count {
      let byte = text[index]
      if byte == 0x22 { return true }
      if byte < 0x20 { return false }
      if byte == 0x5C {
        escape()
      } else if byte >= 0x7F {
        character()
      } else {
        index += 1
      }
    }
    return false
  }

  private mutating func escape() {
    guard let first = unit(at: index), UTF16.isSurrogate(first) else {
      index += 2
      return
    }
    guard UTF16.isLeadSurrogate(first), let second = unit(at: index + 6),
      UTF16.isTrailSurrogate(second)
    else { return replace(6, with: 0xFFFD) }
    replace(12, with: 0x10000 + (UInt32(first & 0x3FF) << 10 | UInt32(second & 0x3FF)))
  }

  /// Returns the code unit of a `\uXXXX` escape.
  private func unit(at start: Int) -> UInt16? {
    guard start + 6 <= count, text[start] == 0x5C, text[start + 1] == 0x75 else { return nil }
    let digits = UnsafeBufferPointer(start: text + start + 2, count: 4)
    return UInt16(String(decoding: digits, as: UTF8.self), radix: 16)
  }

  /// Escapes U+007F to U+009F, U+2028 and U+2029; the text is valid UTF-8.
  private mutating func character() {
    let byte = text[index]
    if byte == 0x7F {
      replace(1, with: 0x7F)
    } else if byte == 0xC2, text[index + 1] < 0xA0 {
      replace(2, with: UInt32(text[index + 1]))
    } else if byte == 0xE2, text[index + 1] == 0x80, text[index + 2] | 1 == 0xA9 {
      replace(3, with: 0x2028 + UInt32(text[index + 2] & 1))
    } else {
      index += 1
    }
  }

  private mutating func replace(_ length: Int, with character: UInt32) {
    let digits = String(character, radix: 16)
    let (prefix, width) = character < 0x100 ? ("\\x", 2) : ("\\U", 8)
    let escape = prefix + String(repeating: "0", count: width - digits.count) + digits
    copy.replace(index..<index + length, with: escape)
    index += length
  }
}
