// SPDX-License-Identifier: Apache-2.0

/// The text form of IPv6 addresses: RFC 4291, 2.2, and RFC 5952 for writing.
enum IPv6Text {
  /// Returns the eight groups; nil if the text is not an address, has a zone, or is IPv4-mapped
  /// (`::ffff:192.0.2.1`), which tools interpret inconsistently.
  static func groups(in text: String) -> [UInt16]? {
    guard text.utf8.count <= 45, !text.hasPrefix(":") || text.hasPrefix("::"),
      !text.hasSuffix(":") || text.hasSuffix("::")
    else { return nil }
    var halves: [[UInt16]] = [[]]
    var parts = text.split(separator: ":", omittingEmptySubsequences: false)[...]
    // Splitting at `::` gives two empty parts at either end, and one empty part elsewhere.
    if text.hasPrefix("::") { parts = parts.dropFirst() }
    if text.hasSuffix("::") { parts = parts.dropLast() }
    for (index, part) in parts.enumerated() {
      if part.isEmpty {
        halves.append([])
      } else if part.contains("."), index == parts.count - 1 {
        guard let last = IPAddress.ipv4(String(part)) else { return nil }
        halves[halves.count - 1] += [UInt16(last.raw >> 16), UInt16(last.raw & 0xFFFF)]
      } else {
        guard part.utf8.count <= 4, part.allSatisfy({ $0.isASCII && $0.isHexDigit }),
          let group = UInt16(part, radix: 16)
        else { return nil }
        halves[halves.count - 1].append(group)
      }
    }
    let count = halves.reduce(0) { $0 + $1.count }
    let isComplete = halves.count == 1 ? count == 8 : halves.count == 2 && count < 8
    guard isComplete, let first = halves.first, let last = halves.last else { return nil }
    let groups =
      halves.count == 1 ? first : first + Array(repeating: 0, count: 8 - count) + last
    return groups.prefix(6) == [0, 0, 0, 0, 0, 0xFFFF] ? nil : groups
  }

  /// Formats the groups, compressing the first longest run of zeros to `::`.
  static func text(of groups: [UInt16]) -> String {
    var longest = 0..<0
    var start = 0
    for (index, group) in groups.enumerated() {
      if group != 0 { start = index + 1 }
      if index + 1 - start > longest.count { longest = start..<index + 1 }
    }
    func joined(_ part: ArraySlice<UInt16>) -> String {
      part.map { String($0, radix: 16) }.joined(separator: ":")
    }
    guard longest.count > 1 else { return joined(groups[...]) }
    return joined(groups[..<longest.lowerBound]) + "::" + joined(groups[longest.upperBound...])
  }
}
