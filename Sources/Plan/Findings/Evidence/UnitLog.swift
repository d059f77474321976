// SPDX-License-Identifier: Apache-2.0

import Values

/// Selects the relevant lines from a unit's error log.
package enum UnitLog {
  /// Returns the errors from the last four starts of the service.
  ///
  /// A multithreaded service may exit with a different error each time.
  static func recentErrors(in lines: [String]) -> [String] {
    lines.split { $0.hasPrefix("(exit)") }.suffix(4).flatMap(\.self)
  }

  /// Returns the `msg` and `error` fields of one of etcd's JSON log lines, without the time and the
  /// trace.
  ///
  /// It uses a pattern instead of a parser, because the line may be truncated.
  private static func plain(_ line: String) -> String {
    guard line.hasPrefix("{\"") else { return line }
    let parts: [Substring] = line.matches(of: /"(?:msg|error)":"((?:[^"\\]|\\.)*)"/).map(\.output.1)
    return parts.isEmpty ? line : parts.joined(separator: ": ")
  }

  /// Returns the last error before the unit's last exit, from the output of
  /// `HostSample.script(forLogsOf:)`; safe to print.
  package static func fatalLine(of unit: String, in output: String) -> String? {
    let lines: [String] = output.split(separator: "\n").filter { $0.hasPrefix(unit + " ") }
      .map { String($0.dropFirst(unit.count + 1)) }
    let end: Int = lines.lastIndex { $0.hasPrefix("(exit)") }.map { $0 + 1 } ?? lines.count
    return essence(of: Array(lines[..<end])).last.map { Finding.line($0) }
  }

  /// Returns the last error in a log with lines of all levels, or else the last line.
  ///
  /// klog starts the line of an error with E or F and the date (`E0102`).
  package static func lastError(in log: [String]) -> String? {
    let words: [String] = ["rror:", "unknown flag", "level=fatal", "level=error"]
    let errors: [String] = log.filter { line in
      line.starts(with: /[EF][0-9]{4}/) || words.contains { line.contains($0) }
    }
    return essence(of: errors).last ?? log.last
  }

  /// Returns the final errors before the unit's last exit and after it, without duplicates.
  static func essence(of lines: [String]) -> [String] {
    func isExit(_ line: String) -> Bool { line.hasPrefix("(exit)") }
    func last(_ part: ArraySlice<String>) -> [String] {
      let texts = part.filter { !isExit($0) }.map {
        plain($0).replacing(/^[EF]\d{4} \S+ +\d+ \S+\]\s/, with: "")
      }
      return Array(texts.reversed()).distinct.prefix(2).reversed()
    }
    let exit = lines.lastIndex(where: isExit) ?? 0
    // Earlier runs may have failed for another reason.
    let start = lines[..<exit].lastIndex(where: isExit) ?? 0
    let errors = (last(lines[start..<exit]) + last(lines[exit...])).distinct
    return errors.isEmpty ? lines.suffix(1) : errors
  }
}
