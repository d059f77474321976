// SPDX-License-Identifier: Apache-2.0

import Essentials

/// The YAML in the README and the manual.
package enum Manual {
  package struct Fragment: Sendable, CustomStringConvertible {
    package let description: String
    package let text: String

    package init(description: String, text: String) {
      self.description = description
      self.text = text
    }
  }

  /// The directory of the repository.
  package static let root: String =
    "/" + #filePath.split(separator: "/").dropLast(3).joined(separator: "/")

  /// Returns the code blocks with the language `yaml`.
  package static func blocks() throws -> [Fragment] {
    var found: [Fragment] = []
    for (page, parts) in try pages() {
      for (index, block) in parts.filter({ $0.hasPrefix("yaml\n") }).enumerated() {
        let text = String(block.dropFirst("yaml\n".count))
        found.append(Fragment(description: "\(page), block \(index + 1)", text: text))
      }
    }
    return found
  }

  /// Returns the keys with values in sentences and tables; `a.b: c` becomes `a: {b: c}`.
  package static func phrases() throws -> [Fragment] {
    var found: [Fragment] = []
    for (page, parts) in try pages() where page != "docs/spec.md" {
      for index in stride(from: 0, to: parts.count, by: 2) {
        for code in parts[index].split(separator: "`").enumerated().filter({ $0.offset % 2 == 1 }) {
          guard let match = code.element.wholeMatch(of: /([a-zA-Z.]+): ([^…]+)/) else { continue }
          let keys: [Substring] = match.1.split(separator: ".")
          let text: String =
            keys.joined(separator: ": {") + ": " + String(match.2.replacing("\n", with: " "))
            + String(repeating: "}", count: max(0, keys.count - 1))
          found.append(Fragment(description: "\(page), \(code.element)", text: text))
        }
      }
    }
    return found
  }

  /// Returns each page as its prose and its code blocks, in turns.
  private static func pages() throws -> [(name: String, parts: [Substring])] {
    // The fragments of the lab's page are parts of topologies.
    let names: [String] = try FileManager.default.contentsOfDirectory(atPath: "\(root)/docs")
      .filter { $0.hasSuffix(".md") && $0 != "lab.md" }.map { "docs/\($0)" }
    return try (["README.md"] + names.sorted()).map { name in
      let bytes = try Data(contentsOf: URL(filePath: "\(root)/\(name)"))
      return (name, String(decoding: bytes, as: UTF8.self).split(separator: "```"))
    }
  }
}
