// SPDX-License-Identifier: Apache-2.0

/// The limits for the files that users write.
///
/// docs/limits.md shows this table, and a test compares the two.
package enum Limit: CaseIterable, Sendable {
  case spec
  case manifest
  case topology
  case smallFile
  case nesting
  case values
  case inheritedValues
  case manifestValues
  case anchors
  case aliasedValues
  case aliasedBytes

  private enum Amount {
    case bytes(Int)
    case count(Int, of: String)
  }

  private var row: (subject: String, amount: Amount) {
    switch self {
    case .spec: ("a spec, or a file of facts", .bytes(16 << 20))
    case .manifest: ("a file of manifests", .bytes(64 << 20))
    case .topology: ("a topology", .bytes(256 << 10))
    case .smallFile:
      (
        "a password, passphrase, SSH key, `caFile`, file for hosts or switch configuration",
        .bytes(1 << 20)
      )
    case .nesting: ("nested lists and mappings", .count(100, of: "levels"))
    case .values: ("a spec, topology or kubeconfig", .count(1_000_000, of: "keys and values"))
    case .inheritedValues:
      ("what all hosts inherit together", .count(4_000_000, of: "keys and values"))
    case .manifestValues: ("a file of manifests", .count(8_000_000, of: "keys and values"))
    case .anchors: ("a YAML document", .count(100_000, of: "anchors"))
    case .aliasedValues:
      ("the content that a file's aliases expand to", .count(1_000_000, of: "keys and values"))
    case .aliasedBytes: ("the content that a file's aliases expand to", .bytes(32 << 20))
    }
  }

  /// The input that the limit applies to.
  package var subject: String { row.subject }

  /// The largest number that is allowed; sizes are in bytes.
  package var most: Int {
    switch row.amount {
    case .bytes(let number), .count(let number, _): number
    }
  }

  /// The number with its unit: `16 MiB`, `100,000 anchors`.
  package var text: String {
    switch row.amount {
    case .bytes(let size): size < 1 << 20 ? "\(size >> 10) KiB" : "\(size >> 20) MiB"
    case .count(let number, let unit): "\(Self.grouped(number)) \(unit)"
    }
  }

  private static func grouped(_ number: Int) -> String {
    number < 1000 ? "\(number)" : "\(grouped(number / 1000)),\("\(number)".suffix(3))"
  }
}
