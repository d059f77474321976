// SPDX-License-Identifier: Apache-2.0

package import Values

/// The field paths in server-side apply errors, which identify list items by their keys.
package enum SchemaPath {
  /// Returns the longest prefix of the field path at the start of `text` that exists in `object`.
  ///
  /// `.spec.containers[name="web"].imag: …` becomes `spec.containers[0].imag`.
  package static func field(at text: Substring, in object: JSONValue) -> String {
    var rest = text
    var value = object
    var path = ""
    while let next = member(at: rest, of: value) ?? item(at: rest, of: value) {
      rest = next.rest
      value = next.value
      path += next.name
    }
    return String(path.drop { $0 == "." })
  }

  private struct Step {
    var name: String
    var value: JSONValue
    var rest: Substring
  }

  /// Label keys and file names contain dots, so the longest key wins.
  private static func member(at text: Substring, of value: JSONValue) -> Step? {
    value.object.filter { text.hasPrefix(".\($0.key)") }
      .map { Step(name: ".\($0.key)", value: $0.value, rest: text.dropFirst($0.key.count + 1)) }
      .filter { $0.rest.first.map { ".[:".contains($0) } ?? true }
      .max { $0.name.count < $1.name.count }
  }

  /// Reads `[2]` or `[containerPort=80,protocol="TCP"]`; the server adds keys that have defaults.
  private static func item(at text: Substring, of value: JSONValue) -> Step? {
    guard text.first == "[", let end = text.firstIndex(of: "]") else { return nil }
    let selector = text[..<end].dropFirst()
    let keys = selector.split(separator: ",").map { $0.split(separator: "=", maxSplits: 1) }
      .filter { $0.count == 2 }
    let index =
      Int(selector)
      ?? value.array.firstIndex { item in
        let matches = keys.compactMap { key in
          item[String(key[0])].map { $0.encoded == Array(key[1].utf8) }
        }
        return !matches.isEmpty && !matches.contains(false)
      }
    guard let index, let item = value[index] else { return nil }
    return Step(name: "[\(index)]", value: item, rest: text[end...].dropFirst())
  }
}
