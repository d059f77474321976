// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Values that both formats of topology files have.
extension DecodingContext {
  /// The allowed prefix lengths of management networks: others are too small, or larger than any
  /// lab needs.
  private static let managementPrefixes = 16...29

  mutating func hostName(_ entry: TopologyEntry) -> String? {
    guard let text = text(of: entry) else { return nil }
    guard let problem = NameRules.hostProblem(text) else { return text }
    error(at: entry, problem)
    return nil
  }

  mutating func architecture(_ entry: TopologyEntry) -> Architecture? {
    // 32-bit x86 has different names in Go and in Debian.
    oneOf(
      [("amd64", .amd64), ("386", .x86), ("i386", .x86), ("arm64", .arm64), ("arm", .arm)],
      entry,
      what: "an architecture"
    )
  }

  /// Returns the value whose name is the entry's text.
  mutating func oneOf<Value>(
    _ values: [(name: String, value: Value)],
    _ entry: TopologyEntry,
    what: String
  ) -> Value? {
    guard let text = text(of: entry) else { return nil }
    if let match = values.first(where: { $0.name == text }) { return match.value }
    reject(entry.path, at: entry.node.position, word: text, noun: what, among: values.map(\.name))
    return nil
  }

  mutating func release(_ entry: TopologyEntry) -> String? {
    value(of: entry, "a release's code name", example: "bookworm") {
      NameRules.isRelease($0) ? $0 : nil
    }
  }

  mutating func packages(_ entry: TopologyEntry) -> [String] {
    items(of: entry).compactMap { item in
      value(of: item, "a package's name", example: "curl") { NameRules.isPackage($0) ? $0 : nil }
    }
  }

  mutating func kernelArguments(_ entry: TopologyEntry) -> [String] {
    items(of: entry).compactMap { item in
      value(of: item, "one argument for the kernel", example: "cgroup_disable=pids") {
        NameRules.isKernelArgument($0) ? $0 : nil
      }
    }
  }

  mutating func memory(_ entry: TopologyEntry) -> Int? {
    value(of: entry, "an amount of memory, 64Mi or more", example: "2Gi") { MemoryAmount.parse($0) }
  }

  mutating func management(_ entry: TopologyEntry) -> CIDR? {
    let parsed = value(of: entry, "an IPv4 network", example: "\(Topology.standardManagement)") {
      CIDR($0).flatMap { $0.family == .ipv4 ? $0 : nil }
    }
    guard let network = parsed else { return nil }
    if let problem = Self.managementProblem(network) {
      error(at: entry, problem.message, allowed: problem.allowed)
      return nil
    }
    return network
  }

  static func managementProblem(_ network: CIDR) -> (message: String, allowed: [String])? {
    managementPrefixes.contains(network.prefix)
      ? nil
      : (
        "a management network cannot have the prefix length /\(network.prefix)",
        ["/\(managementPrefixes.lowerBound)", "/\(managementPrefixes.upperBound)"]
      )
  }

  /// Returns the parts of `HOST:INTERFACE[:ADDRESS/LENGTH]`.
  mutating func endpoint(_ entry: TopologyEntry, host: String) -> [String]? {
    guard let text = text(of: entry) else { return nil }
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    if (2...3).contains(parts.count) { return parts }
    error(
      at: entry,
      "'\(text)' is not an endpoint: \(host):INTERFACE or \(host):INTERFACE:ADDRESS/LENGTH"
    )
    return nil
  }

  mutating func interfaceAddress(_ text: String, at entry: TopologyEntry) -> InterfaceAddress? {
    switch InterfaceAddress.parse(text) {
    case .success(let address): return address
    case .failure(let problem):
      error(at: entry, problem.reason)
      return nil
    }
  }

  /// Returns a mapping's fields, which are copied to the cluster's spec; fields that the lab sets
  /// itself are errors.
  mutating func specFields(_ entry: TopologyEntry, without written: [String]) -> [SpecField] {
    var fields: [SpecField] = []
    for member in entries(of: entry.node, entry.path) ?? [] {
      let name: String = member.key
      let alone = YAMLNode(content: .mapping([YAMLEntry(name, member.value)]))
      if written.contains(name) {
        let message: String = "'\(name)' cannot be set here, because the lab writes it"
        error(entry.path, at: member.keyPosition, message)
      } else if let text = YAMLWriter.text(of: alone) {
        fields.append(SpecField(key: name, text: text))
      } else {
        let message: String = "the value of '\(name)' cannot be copied to the cluster's spec"
        error(entry.path, at: member.keyPosition, message)
      }
    }
    return fields
  }
}

/// Amounts of memory as Kubernetes writes them: 512Mi, 2Gi, 2G, or bytes.
enum MemoryAmount {
  /// The minimum; systemd and sshd alone need about half of this.
  private static let least = 64 << 20

  static func parse(_ text: String) -> Int? {
    let units: [(String, Int)] = [
      ("Ki", 1 << 10), ("Mi", 1 << 20), ("Gi", 1 << 30), ("Ti", 1 << 40),
      ("K", 1000), ("M", 1_000_000), ("G", 1_000_000_000), ("T", 1_000_000_000_000),
    ]
    let unit = units.first { text.hasSuffix($0.0) }
    let digits = text.dropLast(unit?.0.count ?? 0)
    guard !digits.isEmpty, digits.utf8.allSatisfy({ (48...57).contains($0) }),
      let number = Int(digits)
    else { return nil }
    let (bytes, overflow) = number.multipliedReportingOverflow(by: unit?.1 ?? 1)
    return overflow || bytes < least ? nil : bytes
  }
}
