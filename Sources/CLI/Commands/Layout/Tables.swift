// SPDX-License-Identifier: Apache-2.0

/// Returns the items as JSON, or as a `FittedTable` with this heading and a row for each item.
func listing<Item: Encodable>(
  _ items: [Item],
  _ format: OutputFormat,
  _ heading: String,
  columns: Int? = Terminal.outputColumns,
  oftenEqual: [String] = [],
  row: (Item) -> [String]
) throws -> String {
  if format == .json { return try jsonText(items) }
  let names: [String] = heading.split(separator: " ").map { String($0) }
  return FittedTable.text([names] + items.map(row), columns: columns, oftenEqual: oftenEqual)
}

/// Returns the rows as text with aligned columns.
func table(_ rows: [[String]]) -> String {
  var widths: [Int] = []
  for row in rows {
    for (index, cell) in row.enumerated() {
      if index == widths.count { widths.append(0) }
      widths[index] = max(widths[index], cell.count)
    }
  }
  return rows.map { row in
    let cells = row.enumerated().map { index, cell in
      index == row.count - 1
        ? cell : cell + String(repeating: " ", count: widths[index] - cell.count)
    }
    return cells.joined(separator: "  ")
  }.joined(separator: "\n") + "\n"
}
