// SPDX-License-Identifier: Apache-2.0

import Conversion
import Values

/// Counts the hosts of ranges such as `node[01:20]`, which Ansible expands without any limit.
enum HostRanges {
  /// The 5,000 nodes that Kubernetes supports, each in four groups.
  private static let most: Double = 20_000

  /// - Throws: `Failure` (`invalidInput`) if the ranges of an inventory name too many hosts.
  static func check(_ inventory: InputFile) throws {
    let range = /\[(\d*|[A-Za-z]):(\d+|[A-Za-z])(?::(\d+))?\]/
    var total: Double = 0
    let lines = inventory.text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    for (index, line) in lines.enumerated() where line.contains("[") {
      // Comments, values and templates name no hosts.
      let code: Substring = line.prefix { !"#;=".contains($0) }
      let names: Substring = code[..<(code.firstRange(of: "{{")?.lowerBound ?? code.endIndex)]
      for word in names.split(whereSeparator: { $0.isWhitespace || $0 == "," }) {
        let sizes: [Double] = word.matches(of: range).map { match in
          let step: Double = max(1, Double(match.3 ?? "") ?? 1)
          return max(1, ((number(match.2) - number(match.1)) / step).rounded(.down) + 1)
        }
        if !sizes.isEmpty { total += sizes.reduce(1, *) }
      }
      guard total > most else { continue }
      throw Failure(
        .invalidInput,
        "cannot read the inventory \(inventory.path)",
        why: "the ranges up to line \(index + 1) name more than 20,000 hosts (docs/limits.md)",
        remedy: "correct the range, or convert a copy with only the cluster's hosts"
      )
    }
  }

  private static func number(_ bound: Substring) -> Double {
    Double(bound) ?? Double(bound.utf8.first ?? 0)
  }
}
