// SPDX-License-Identifier: Apache-2.0

/// The name of a container image with its registry and tag: `registry.k8s.io/pause:3.9`.
///
/// Source: the grammar in distribution/reference, and the defaults of Docker Hub.
package struct ImageReference: Sendable, Hashable, Comparable, Codable, CustomStringConvertible {
  /// The full name, as containerd and CRI-O list it.
  package let description: String

  private static let hub = "docker.io/"
  private static let hubLibrary = "docker.io/library/"
  private static let longest = 255

  /// Parses a name with or without a registry and a tag; returns nil for anything else.
  package init?(_ text: String) {
    var path = text
    var tag = "latest"
    if let colon = text.lastIndex(of: ":"), !text[colon...].contains("/") {
      path = String(text[..<colon])
      tag = String(text[text.index(after: colon)...])
    }
    var parts = path.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    if Self.namedRegistry(in: path) == nil {
      parts = (parts.count == 1 ? ["docker.io", "library"] : ["docker.io"]) + parts
    }
    let host = parts[0].split(separator: ":", omittingEmptySubsequences: false)
    guard host.count <= 2, Self.isWord(host[0], ".-", allowsCapitals: true),
      host.count == 1 || UInt16(host[1]) != nil,
      parts.dropFirst().allSatisfy({ Self.isWord($0[...], "._-", allowsCapitals: false) }),
      tag.utf8.count <= 128, tag.first != ".", tag.first != "-",
      tag.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }),
      !tag.isEmpty
    else { return nil }
    description = parts.joined(separator: "/") + ":" + tag
    guard description.utf8.count <= Self.longest else { return nil }
  }

  /// Returns the registry of any name, also of one that has a digest or is invalid.
  package static func registry(of name: String) -> String { namedRegistry(in: name) ?? "docker.io" }

  private static func namedRegistry(in name: String) -> String? {
    guard let slash = name.firstIndex(of: "/") else { return nil }
    let first = String(name[..<slash])
    return first.contains { ".:".contains($0) } || first == "localhost" ? first : nil
  }

  /// The name as Docker lists it, without the default registry and directory.
  package var familiar: String {
    for prefix in [Self.hubLibrary, Self.hub] where description.hasPrefix(prefix) {
      return String(description.dropFirst(prefix.count))
    }
    return description
  }

  /// A unique file name for the image.
  package var fileName: String {
    String(description.map { $0 == "/" ? "+" : $0 == ":" ? "@" : $0 })
  }

  package static func < (left: Self, right: Self) -> Bool { left.description < right.description }

  /// Letters and digits with `separators` between them.
  private static func isWord(
    _ text: Substring,
    _ separators: String,
    allowsCapitals: Bool
  ) -> Bool {
    guard let first = text.first, let last = text.last else { return false }
    return text.allSatisfy {
      $0.isASCII && ($0.isNumber || $0.isLetter || separators.contains($0))
        && (allowsCapitals || !$0.isUppercase)
    } && !separators.contains(first) && !separators.contains(last)
  }
}
