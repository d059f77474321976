// SPDX-License-Identifier: Apache-2.0

/// The flags in a unit file that Kubewright has written.
package struct UnitFlags: Sendable {
  private let words: [String]

  /// Returns nil for the unit of an adopted host, whose flags may be in other files.
  package init?(_ unit: [UInt8]) {
    guard unit.starts(with: "# Written by kubewright.".utf8) else { return nil }
    words = UnitFile.command(in: String(decoding: unit, as: UTF8.self))
  }

  /// The values of a flag, given its name without leading dashes.
  package subscript(name: String) -> [String] {
    let start: String = "--\(name)="
    return words.filter { $0.hasPrefix(start) }.map { String($0.dropFirst(start.count)) }
  }
}
