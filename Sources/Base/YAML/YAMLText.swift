// SPDX-License-Identifier: Apache-2.0

import CYaml
import Values

/// The text of a file, prepared for libyaml.
struct YAMLText {
  let file: String
  /// The text in UTF-8.
  let bytes: [UInt8]
  /// Whether the original file lacks a final newline.
  private let isUnended: Bool

  /// - Throws: `YAMLError` for a tag directive.
  init(_ text: String, file: String) throws(YAMLError) {
    self.file = file
    isUnended = text.utf8.last != 0x0A
    var text = text
    var directive: Int?
    bytes = text.withUTF8 { JSONStream.yaml($0) ?? Self.cleaned($0, directive: &directive) }
    if let directive {
      // Each tag would repeat the directive's prefix without a limit. kubectl also rejects tag
      // directives.
      let position = SourcePosition(file: file, line: directive, column: 1)
      throw YAMLError(at: position, "tag directives are not supported: remove this line")
    }
  }

  /// Strips the byte order marks of concatenated files, and finds any `%TAG` line.
  ///
  /// Like kubectl, it treats `---#` as a separator, and adds a final newline, which matters after
  /// `|`.
  private static func cleaned(
    _ text: UnsafeBufferPointer<UInt8>,
    directive: inout Int?
  ) -> [UInt8] {
    guard let base = text.baseAddress else { return [] }
    var copy = EditedCopy(of: text)
    let count = text.count
    var start = 0
    var line = 1
    func has(_ prefix: StaticString) -> Bool {
      let length = prefix.utf8CodeUnitCount
      return count - start >= length && memcmp(base + start, prefix.utf8Start, length) == 0
    }
    while start < count {
      while has("\u{FEFF}") {
        copy.replace(start..<start + 3, with: "")
        start += 3
      }
      if has("---#") { copy.replace(start..<start + 3, with: "--- ") }
      if has("%TAG"), directive == nil { directive = line }
      guard let end = memchr(base + start, 0x0A, count - start) else { break }
      start = UnsafeRawPointer(end) - UnsafeRawPointer(base) + 1
      line += 1
    }
    if text.last != 0x0A { copy.replace(count..<count, with: "\n") }
    return copy.finished()
  }

  var start: SourcePosition { SourcePosition(file: file, line: 1, column: 1) }

  /// Converts a zero-based parser mark to a position in the file.
  func position(_ mark: yaml_mark_t) -> SourcePosition {
    SourcePosition(file: file, line: mark.line + 1, column: mark.column + 1)
  }

  /// Returns the position for an error's mark, which can be on a line past the end of the file.
  func position(ofFault mark: yaml_mark_t) -> SourcePosition {
    guard isUnended, mark.line > 0, mark.column == 0,
      mark.index >= bytes.count(where: { $0 & 0xC0 != 0x80 })
    else { return position(mark) }
    return SourcePosition(file: file, line: mark.line, column: line(mark.line).count + 1)
  }

  /// Returns the position of the byte with this offset.
  func position(offset: Int) -> SourcePosition {
    let (line, start) = lineStart { _, next in next > offset }
    let before = String(decoding: bytes[start..<min(offset, bytes.count)], as: UTF8.self)
    return SourcePosition(file: file, line: line, column: before.unicodeScalars.count + 1)
  }

  /// Returns the characters of a line, truncated if the line is very long.
  func line(_ number: Int) -> [Unicode.Scalar] {
    let start = lineStart { line, _ in line == number }.offset
    let line = bytes[start...].prefix(4096).prefix { $0 != 0x0A }
    return Array(String(decoding: line, as: UTF8.self).unicodeScalars)
  }

  /// Returns the first line for which `isWanted` is true, given the line's number and the next
  /// line's offset.
  private func lineStart(_ isWanted: (Int, Int) -> Bool) -> (line: Int, offset: Int) {
    bytes.withUnsafeBytes { text in
      var line = 1
      var start = 0
      while let base = text.baseAddress, let end = memchr(base + start, 0x0A, text.count - start) {
        let next = UnsafeRawPointer(end) - base + 1
        if isWanted(line, next) { break }
        line = line + 1
        start = next
      }
      return (line, start)
    }
  }
}

/// A copy of a large text with a few replacements, which are applied in text order.
struct EditedCopy {
  private let text: UnsafeBufferPointer<UInt8>
  private var bytes: [UInt8] = []
  private var copied = 0

  init(of text: UnsafeBufferPointer<UInt8>) {
    self.text = text
    // Reallocating for the final newline would copy the whole text again.
    bytes.reserveCapacity(text.count + 1)
  }

  mutating func replace(_ range: Range<Int>, with new: String) {
    bytes += UnsafeBufferPointer(rebasing: text[copied..<range.lowerBound])
    bytes += new.utf8
    copied = range.upperBound
  }

  mutating func finished() -> [UInt8] {
    replace(text.count..<text.count, with: "")
    return bytes
  }
}
