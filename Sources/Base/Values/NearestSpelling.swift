// SPDX-License-Identifier: Apache-2.0

/// Finds the closest valid spelling of a misspelled word.
package enum NearestSpelling {
  /// Returns the candidate with the fewest edits, or nil if it needs too many: more than a third of
  /// the word's length, within limits of one and three.
  package static func of(_ word: String, among candidates: some Sequence<String>) -> String? {
    let limit = min(3, max(1, word.count / 3))
    let scored = candidates.filter { abs($0.count - word.count) <= limit }
      .map { (distance(word.lowercased(), $0.lowercased()), $0) }
    return scored.filter { $0.0 <= limit }.min { ($0.0, $0.1) < ($1.0, $1.1) }?.1
  }

  /// Returns the flag that shares the most words with `flag`; Kubernetes renames word by word.
  ///
  /// The two must share more than half of their combined words. Exactly half is enough if one has
  /// all words of the other.
  package static func of(renamed flag: String, among candidates: Set<String>) -> String? {
    func words(_ name: String) -> Set<Substring> {
      Set(name.split(separator: "-")).subtracting(["experimental"])
    }
    let own: Set<Substring> = words(flag)
    let scored = candidates.compactMap { candidate -> (share: Double, name: String)? in
      let other: Set<Substring> = words(candidate)
      let common: Int = own.intersection(other).count
      let share = Double(common) / Double(max(1, own.union(other).count))
      let isSimilar: Bool = share > 0.5 || share == 0.5 && common == min(own.count, other.count)
      return isSimilar ? (share, candidate) : nil
    }
    return scored.min { ($1.share, $0.name) < ($0.share, $1.name) }?.name
  }

  /// The optimal string alignment distance: an insertion, deletion, replacement or swap costs one.
  package static func distance(_ left: String, _ right: String) -> Int {
    let a = Array(left)
    let b = Array(right)
    if a.isEmpty || b.isEmpty { return max(a.count, b.count) }
    var rows = [Array(0...b.count)]
    for i in 1...a.count {
      var row = [i] + Array(repeating: 0, count: b.count)
      for j in 1...b.count {
        let cost = a[i - 1] == b[j - 1] ? 0 : 1
        row[j] = min(rows[i - 1][j] + 1, row[j - 1] + 1, rows[i - 1][j - 1] + cost)
        if i > 1, j > 1, a[i - 1] == b[j - 2], a[i - 2] == b[j - 1] {
          row[j] = min(row[j], rows[i - 2][j - 2] + 1)
        }
      }
      rows.append(row)
    }
    return rows[a.count][b.count]
  }
}
