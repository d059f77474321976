// SPDX-License-Identifier: Apache-2.0

import Facts
import Values

/// What the second script finds on a host where something is broken.
package struct HostChanges: Sendable {
  private var edited: [String] = []
  private var dropIns: [String] = []
  private var sysctls: [String] = []
  /// The newest comes first.
  private var packages: [String] = []
  private var failedUnits: [String] = []
  private var kernelErrors: [String] = []

  /// Reads the untrusted lines of the script, without their first word.
  package init(_ lines: [String] = []) {
    for line in lines {
      let words: [String] = line.split(separator: " ").map(String.init)
      switch (words.first, words.count) {
      case ("edited", 2): edited.append(words[1])
      case ("drop-in", 2): dropIns.append(words[1])
      case ("sysctl", 4): sysctls.append("\(words[1]) is \(words[2]), not \(words[3])")
      case ("package", 3):
        packages.append("\(words[2]) (\(HostSnapshot.age(max(0, Int(words[1]) ?? 0))) ago)")
      case ("failed", 2): failedUnits.append(words[1])
      case ("kernel", 2...): kernelErrors.append(words.dropFirst().joined(separator: " "))
      default: continue
      }
    }
  }

  /// Returns lines of evidence; `known` are the units that others name.
  func lines(without known: [String]) -> [String] {
    let lists: [(title: String, items: [String])] = [
      ("changed since the last `up`", edited + sysctls), ("drop-ins of others", dropIns),
      ("changed packages", packages),
      ("other failed units", failedUnits.filter { !known.contains($0) }),
    ]
    return lists.filter { !$0.items.isEmpty }.map { "\($0.title): \($0.items.brief)" }
      + kernelErrors.distinct.map { "the kernel reports: \($0)" }
  }
}
