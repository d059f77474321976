// SPDX-License-Identifier: Apache-2.0

import Values

/// The changes that sample.sh detects on a host without reading file contents.
struct Drift: Sendable {
  /// The installed files that no longer exist.
  private(set) var goneFiles: [String] = []
  /// The installed units that do not run.
  private(set) var stoppedUnits: [String] = []
  /// The configuration files that were written after a service started, by unit.
  private(set) var editedInputs: [String: [String]] = [:]
  /// The binaries that were replaced after a service had started, by unit.
  private(set) var replacedBinaries: [String: String] = [:]
  /// The upstream name servers that the host's DNS pods started with.
  private(set) var dnsUpstreams: [IPAddress] = []

  mutating func read(_ key: String, _ words: [String]) {
    switch (key, words.count) {
    case ("gone", 1): goneFiles += words
    case ("stopped", 1): stoppedUnits += words
    case ("edited", 2): editedInputs[words[0], default: []].append(words[1])
    case ("replaced", 2): replacedBinaries[words[0]] = words[1]
    case ("dns-upstream", 1): dnsUpstreams += words.compactMap(IPAddress.init)
    default: return
    }
  }
}

extension [String] {
  /// `a, b, c and 7 more`.
  var brief: String {
    prefix(3).joined(separator: ", ") + (count > 3 ? " and \(count - 3) more" : "")
  }
}
