// SPDX-License-Identifier: Apache-2.0

import Values

/// A file in the format of ~/.aws/config and ~/.aws/credentials, read as botocore does.
///
/// botocore uses Python's `configparser`. Unlike that, this type also accepts a byte order mark,
/// and a section or key that appears twice; the later key wins.
struct INIFile: Sendable, Equatable {
  struct Section: Sendable, Equatable {
    /// The text between the brackets.
    let name: String
    /// The values by their lower-case keys; a comment after a value is kept as part of the value.
    var values: [String: String] = [:]
    /// The indented settings below each key without a value.
    var groups: [String: [String: String]] = [:]
  }

  /// In the order of the file.
  let sections: [Section]

  private typealias Scalars = ArraySlice<Unicode.Scalar>
  /// The lines of each key's value, with their numbers.
  private typealias Entries = [String: [(number: Int, text: Scalars)]]

  /// All other sections inherit the keys of this one.
  private static let inherited = "DEFAULT"
  /// A size limit on `[DEFAULT]` times the number of sections, because each section gets a copy.
  private static let mostValues = 1_000_000

  /// Parses a file.
  ///
  /// Errors never quote a line, because it may hold a secret.
  ///
  /// - Throws: `Failure` (`invalidInput`) that starts with `file:line:column`.
  init(_ bytes: [UInt8], file: String) throws {
    guard let text = String(validating: bytes, as: UTF8.self) else {
      throw Failure(.invalidInput, "\(file) is not UTF-8 text", remedy: "save it as UTF-8")
    }
    let (names, entries) = try Self.entries(in: text, file: file)
    let common = entries[Self.inherited] ?? [:]
    guard
      names.count * common.values.joined().reduce(0, { $0 + $1.text.count + 1 }) <= Self.mostValues
    else { throw Failure(.invalidInput, "the section [\(Self.inherited)] of \(file) is too long") }
    sections = try names.filter { $0 != Self.inherited }.map { name in
      var section = Section(name: name)
      for (key, lines) in common.merging(entries[name] ?? [:], uniquingKeysWith: { $1 }) {
        let value = Scalars(lines.map(\.text).joined(separator: ["\n"]))
        guard value.first == "\n", !Self.trimmed(value).isEmpty else {
          section.values[key] = Self.string(value)
          continue
        }
        for (number, text) in lines {
          for line in text.split(whereSeparator: Self.endsLine) where !Self.trimmed(line).isEmpty {
            guard let equals = line.firstIndex(of: "=") else {
              throw Self.fault("expected KEY = VALUE below a key without a value", file, number)
            }
            section.groups[key, default: [:]][Self.string(line[..<equals])] =
              Self.string(line[(equals + 1)...])
          }
        }
      }
      return section
    }
  }

  private static func entries(
    in text: String,
    file: String
  ) throws -> (names: [String], entries: [String: Entries]) {
    var names: [String] = []
    var entries: [String: Entries] = [:]
    var section: String?
    var last: (key: String, indentation: Int)?
    for (number, line) in zip(1..., lines(of: text)) {
      let body = trimmed(line)
      if body.first == "#" || body.first == ";" { continue }
      let indentation = line.prefix(while: isSpace).count
      if let section, let last, body.isEmpty || indentation > last.indentation {
        entries[section]?[last.key]?.append((number, body))
      } else if body.isEmpty {
        continue
      } else if body.first == "[", let end = body.lastIndex(of: "]"), end > body.startIndex + 1 {
        let name = String(String.UnicodeScalarView(body[(body.startIndex + 1)..<end]))
        if entries[name] == nil {
          names.append(name)
          entries[name] = [:]
        }
        section = name
        last = nil
      } else {
        guard let sign = body.firstIndex(where: { $0 == "=" || $0 == ":" }) else {
          throw fault("expected KEY = VALUE, [section] or a comment", file, number)
        }
        guard let section else { throw fault("a key before the first [section]", file, number) }
        let key = string(body[..<sign]).lowercased()
        guard !key.isEmpty else { throw fault("a value without a key", file, number) }
        entries[section]?[key] = [(number, trimmed(body[(sign + 1)...]))]
        last = (key, indentation)
      }
    }
    return (names, entries)
  }

  /// Splits at LF, CR LF and CR.
  private static func lines(of text: String) -> [Scalars] {
    let lines = text.split(omittingEmptySubsequences: false) { ["\n", "\r\n", "\r"].contains($0) }
    var scalars = lines.map { Scalars($0.unicodeScalars) }
    if scalars.first?.first == "\u{FEFF}" { scalars[0].removeFirst() }
    return scalars
  }

  private static func fault(_ message: String, _ file: String, _ line: Int) -> Failure {
    let position = SourcePosition(file: file, line: line, column: 1)
    return Failure(.invalidInput, Diagnostic(.error, at: position, message).description)
  }

  /// Python's `str.isspace`.
  private static func isSpace(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isWhitespace || (0x1c...0x1f).contains(scalar.value)
  }

  /// The other characters at which Python's `str.splitlines` splits.
  private static func endsLine(_ scalar: Unicode.Scalar) -> Bool {
    [0x0b, 0x0c, 0x1c, 0x1d, 0x1e, 0x85, 0x2028, 0x2029].contains(scalar.value)
  }

  private static func trimmed(_ text: Scalars) -> Scalars {
    var rest = text.drop(while: isSpace)
    while let last = rest.last, isSpace(last) { rest.removeLast() }
    return rest
  }

  private static func string(_ text: Scalars) -> String {
    String(String.UnicodeScalarView(trimmed(text)))
  }
}

extension String {
  /// The lines, which end with LF or CRLF; Swift treats CRLF as one character.
  var lines: [Substring] {
    split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
  }
}
