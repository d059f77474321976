// SPDX-License-Identifier: Apache-2.0

/// Fits a table into a terminal, without cutting or omitting a value.
enum FittedTable {
  /// The minimum width of a wrapped column; narrower text is hard to read.
  private static let narrowestText: Int = 24

  /// Returns the table, whose first row is the heading.
  ///
  /// If it is too wide, each column in `oftenEqual` whose rows all have the same value is replaced
  /// by one line below the table. If that is not enough, the last column is word-wrapped. As a last
  /// resort, the last cells of each row move to lines below it.
  static func text(_ rows: [[String]], columns: Int?, oftenEqual: [String] = []) -> String {
    let whole: String = table(rows)
    guard let columns, width(of: whole) > columns, let heading = rows.first, heading.count > 1,
      rows.allSatisfy({ $0.count == heading.count })
    else { return whole }
    for name in oftenEqual {
      guard let index = heading.firstIndex(of: name) else { continue }
      let values: Set<String> = Set(rows.dropFirst().map { $0[index] })
      guard values.count == 1, let value = values.first else { continue }
      var rest: [[String]] = rows
      for row in rest.indices { rest[row].remove(at: index) }
      return text(rest, columns: columns, oftenEqual: oftenEqual)
        + LineWrapper.hanging("\(name.lowercased()) of all: \(value)", columns: columns) + "\n"
    }
    return breakingLastColumn(rows, columns) ?? movingCellsDown(rows, columns)
  }

  private static func breakingLastColumn(_ rows: [[String]], _ columns: Int) -> String? {
    let starts: [String] = LineWrapper.lines(of: table(rows.map { Array($0.dropLast()) + [""] }))
    let indent: Int = starts[0].count
    guard columns - indent >= narrowestText, starts.count == rows.count + 1 else { return nil }
    var text: String = ""
    for (start, row) in zip(starts, rows) {
      text += cell(row.last ?? "", after: start, indent: indent, columns)
    }
    return width(of: text) <= columns ? text : nil
  }

  private static func movingCellsDown(_ rows: [[String]], _ columns: Int) -> String {
    func start(_ count: Int) -> String { table(rows.map { Array($0.prefix(count)) }) }
    let heading: [String] = rows[0]
    let kept: Int = (1..<heading.count).last { width(of: start($0)) <= columns } ?? 1
    let starts: [String] = LineWrapper.lines(of: start(kept))
    guard starts.count == rows.count + 1 else { return table(rows) }
    var text: String = starts[0] + "\n"
    for (line, row) in zip(starts, rows).dropFirst() {
      text += line + "\n"
      for (name, value) in zip(heading, row).dropFirst(kept) where !["", "-"].contains(value) {
        text += cell(value, after: "  \(name.lowercased()): ", indent: 4, columns)
      }
    }
    return text
  }

  private static func cell(_ value: String, after start: String, indent: Int, _ columns: Int)
    -> String
  {
    var text: String = ""
    for line in LineWrapper.lines(of: value) {
      let margin: String = text.isEmpty ? start : String(repeating: " ", count: indent)
      text += LineWrapper.hanging(margin + line, columns: columns, indent: indent) + "\n"
    }
    return text
  }

  private static func width(of text: String) -> Int {
    LineWrapper.lines(of: text).map(\.count).max() ?? 0
  }
}
