// SPDX-License-Identifier: Apache-2.0

import Values

/// Compares texts like `diff -u`; the output is safe to print.
package struct UnifiedDiff: Sendable, Equatable, Encodable {
  package let lines: [DiffLine]

  package init(lines: [DiffLine]) { self.lines = lines }

  package var text: String { lines.map { $0.text + "\n" }.joined() }

  package func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(text)
  }
}

extension UnifiedDiff {
  /// The number of unchanged lines around a difference.
  private static let context = 3
  /// The limit on old lines times new lines, above which the diff shows the whole changed region as
  /// replaced instead of comparing it.
  private static let pairLimit = 4_000_000
  /// The maximum number of lines.
  private static let lineLimit = 2000

  private static let noNewline = "\\ No newline at end of file"

  private enum Line {
    case same(String)
    case gone(String)
    case new(String)

    var shown: DiffLine {
      switch self {
      case .same(noNewline), .gone(noNewline), .new(noNewline): .note(noNewline)
      case .same(let line): .kept(TerminalText.escape(line))
      case .gone(let line): .removed(TerminalText.escape(line))
      case .new(let line): .added(TerminalText.escape(line))
      }
    }

    /// Whether the line counts toward the line counts in hunk headers.
    var isCounted: Bool { shown != .note(noNewline) }

    var isSame: Bool { if case .same = self { true } else { false } }
    var isOld: Bool { if case .new = self { false } else { true } }
    var isNew: Bool { if case .gone = self { false } else { true } }
  }

  /// Compares two files; the diff is empty if they are equal, and nil if one is not text.
  ///
  /// For a new file, `old` is nil. `isRedacted` says that it has placeholders for hidden values.
  package init?(old: [UInt8]?, new: [UInt8], path: String, isRedacted: Bool = false) {
    guard let lines = Self.compare(old, new, path: path, isRedacted: isRedacted) else { return nil }
    self.lines = lines
  }

  private static func compare(_ old: [UInt8]?, _ new: [UInt8], path: String, isRedacted: Bool)
    -> [DiffLine]?
  {
    guard old != new else { return [] }
    guard let before = lines(of: old ?? []), let after = lines(of: new) else { return nil }
    let name = TerminalText.escape(path)
    var output: [DiffLine] = [
      .oldName(old == nil ? "/dev/null" : name, isRedacted: isRedacted), .newName(name),
    ]
    if before.isEmpty {
      output += created(after)
    } else {
      let script = script(from: before, to: after)
      for hunk in hunks(of: script) { output += render(hunk, of: script) }
    }
    if output.count > lineLimit {
      let more = output.count - lineLimit
      output = output.prefix(lineLimit) + [.note("… \(more) more lines")]
    }
    return output
  }

  private static func lines(of bytes: [UInt8]) -> [String]? {
    guard !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self) else {
      return nil
    }
    var lines = text.byteLines
    if lines.last == "" {
      lines.removeLast()
    } else {
      // A separate line, so that the diff also shows a change to the final newline alone.
      lines.append(noNewline)
    }
    return lines
  }

  /// Returns the hunk of a new file, without a comparison.
  private static func created(_ lines: [String]) -> [DiffLine] {
    guard !lines.isEmpty else { return [] }
    let count = lines.count { $0 != noNewline }
    let span = count == 1 ? "1" : "1,\(count)"
    return [.note("@@ -0,0 +\(span) @@")] + lines.map { Line.new($0).shown }
  }

  private static func script(from old: [String], to new: [String]) -> [Line] {
    let head = zip(old, new).prefix { $0 == $1 }.count
    let shortest = min(old.count, new.count) - head
    let tail = min(shortest, zip(old.reversed(), new.reversed()).prefix { $0 == $1 }.count)
    let middle = replaced(
      Array(old[head..<(old.count - tail)]),
      Array(new[head..<(new.count - tail)])
    )
    return old.prefix(head).map(Line.same) + middle + old.suffix(tail).map(Line.same)
  }

  /// Compares lines by their longest common subsequence.
  private static func replaced(_ old: [String], _ new: [String]) -> [Line] {
    guard !old.isEmpty, !new.isEmpty, old.count * new.count <= pairLimit else {
      return old.map(Line.gone) + new.map(Line.new)
    }
    let width = new.count + 1
    var length = [Int32](repeating: 0, count: (old.count + 1) * width)
    for row in old.indices.reversed() {
      for column in new.indices.reversed() {
        length[row * width + column] =
          old[row] == new[column]
          ? length[(row + 1) * width + column + 1] + 1
          : max(length[(row + 1) * width + column], length[row * width + column + 1])
      }
    }
    var script: [Line] = []
    var row = 0
    var column = 0
    while row < old.count || column < new.count {
      if row < old.count, column < new.count, old[row] == new[column] {
        script.append(.same(old[row]))
        row += 1
        column += 1
      } else if column == new.count
        || row < old.count
          && length[(row + 1) * width + column] >= length[row * width + column + 1]
      {
        script.append(.gone(old[row]))
        row += 1
      } else {
        script.append(.new(new[column]))
        column += 1
      }
    }
    return script
  }

  private static func hunks(of script: [Line]) -> [Range<Int>] {
    var hunks: [Range<Int>] = []
    for index in script.indices where !script[index].isSame {
      let lower = max(0, index - context)
      let upper = min(script.count, index + context + 1)
      if let last = hunks.last, lower <= last.upperBound {
        hunks[hunks.count - 1] = last.lowerBound..<upper
      } else {
        hunks.append(lower..<upper)
      }
    }
    return hunks
  }

  private static func render(_ hunk: Range<Int>, of script: [Line]) -> [DiffLine] {
    let before = script[..<hunk.lowerBound]
    let inside = script[hunk]
    func span(_ counts: (Line) -> Bool) -> String {
      let count = inside.count { counts($0) && $0.isCounted }
      let start = before.count { counts($0) && $0.isCounted } + (count == 0 ? 0 : 1)
      return count == 1 ? "\(start)" : "\(start),\(count)"
    }
    return [.note("@@ -\(span(\.isOld)) +\(span(\.isNew)) @@")] + inside.map(\.shown)
  }
}
