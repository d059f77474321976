// SPDX-License-Identifier: Apache-2.0

import Conversion
import Spec
import Values
import YAML

/// Finds the edits of an input that change neither the spec nor its files, and get no warning.
///
/// It sees only what users see, and nothing of the ledger. A tool's test expects none.
enum UnreportedChanges {
  private struct Edit {
    let path: SpecPath
    var value: JSONValue
    /// If one value of a Boolean gets a warning, the other may be what Kubewright does.
    var isFlip = false
    /// A word that the warning must have, because the leaf holds more than what is edited.
    var word = ""
  }

  /// Changes each leaf, and adds one to each mapping, list and command line.
  ///
  /// In a file that is no YAML mapping, it changes each `key=value`, and adds one after it.
  static func of(_ inputs: [InputFile], choices: Conversion.Choices = .init()) throws -> [String] {
    var silent: [String] = []
    for (index, input) in inputs.enumerated() {
      func convert(_ lines: [String]) throws -> Conversion {
        var edited = inputs
        edited[index].text = lines.joined(separator: "\n") + "\n"
        return try Conversion(edited, choices: choices)
      }
      let found = (try? documents(input.text)) ?? []
      // With one line for each document, a warning's line tells its document.
      let lines: [String] =
        found.isEmpty
        ? input.text.split(separator: "\n").map { String($0) } : found.map { "--- \($0.flow)" }
      let before = try convert(lines)
      func isSilent(_ line: Int, _ text: String, _ isNamed: (Diagnostic) -> Bool) -> Bool {
        var edited = lines
        edited[line] = text
        guard let after = try? convert(edited), after.body == before.body,
          after.files == before.files
        else { return false }
        let warnings = after.notes.filter {
          $0.severity == .warning && $0.position.file == input.path
        }
        return !warnings.filter { $0.position.line == line + 1 }.contains(where: isNamed)
      }
      for (line, document) in found.enumerated() {
        for edit in edits(document, SpecPath())
        where isSilent(line, "--- \(edit.value.flow)", { names($0, edit) }) {
          if edit.isFlip, !isSilent(line, lines[line], { names($0, edit) }) { continue }
          silent.append("\(input.path), document \(line + 1): \(edit.path) \(edit.word)")
        }
      }
      for (line, text) in lines.enumerated() where found.isEmpty && !text.hasPrefix("#") {
        let equals = text.indices.filter { text[$0] == "=" }
        var texts: [String] = equals.map { "\(text[...$0])9\(text[$0...].dropFirst())" }
        if !texts.isEmpty { texts.append(text + " added=1") }
        for edited in texts where isSilent(line, edited, { _ in true }) {
          silent.append("\(input.path): \(edited)")
        }
      }
    }
    return silent
  }

  private static func documents(_ text: String) throws -> [JSONValue] {
    var reader = try YAMLReader(text, file: "")
    var values: [JSONValue] = []
    while let node = try reader.next() { values.append(node.value) }
    return values.filter { !$0.entries.isEmpty }
  }

  /// Whether a warning is about the leaf, or gives up the whole of something that holds it.
  private static func names(_ warning: Diagnostic, _ edit: Edit) -> Bool {
    let key = warning.keyPath
    let path = "\(edit.path)"
    let isWhole = warning.message.hasPrefix("is not carried over")
    guard isWhole || edit.word.isEmpty || warning.message.contains(edit.word) else { return false }
    let holds = key.isEmpty || path.hasPrefix(key + ".") || path.hasPrefix(key + "[")
    return key == path || holds && (isWhole || warning.message.contains(": is not carried over"))
  }

  private static func edits(_ value: JSONValue, _ path: SpecPath) -> [Edit] {
    switch value {
    case .null: return [Edit(path: path, value: "added")]
    case .bool(let flag): return [Edit(path: path, value: .bool(!flag), isFlip: true)]
    case .number(let number): return [Edit(path: path, value: .number(number + 1))]
    case .largeInteger(let number): return [Edit(path: path, value: .integer(number / 2))]
    case .string(let text):
      let changed = Edit(path: path, value: "x\(text)")
      guard text.hasPrefix("--") else { return [changed] }
      return [changed, Edit(path: path, value: "\(text) --added=1", word: "added")]
    case .array(let items):
      // A plain word would be the value of the last flag.
      let added: JSONValue = items.first?.string?.hasPrefix("--") == true ? "--added=1" : "added"
      var all = [Edit(path: path[items.count], value: .array(items + [added]))]
      for (index, item) in items.enumerated() {
        for var edit in edits(item, path[index]) {
          var changed = items
          changed[index] = edit.value
          edit.value = .array(changed)
          all.append(edit)
        }
      }
      return all
    case .object:
      func with(_ key: String, _ inner: JSONValue) -> JSONValue {
        .ordered(value.entries + [(key: key, value: inner)])
      }
      var all = [Edit(path: path["added"], value: with("added", "added"))]
      for (key, inner) in value.entries {
        for var edit in edits(inner, path[key]) {
          edit.value = with(key, edit.value)
          all.append(edit)
        }
      }
      return all
    }
  }
}

extension Conversion {
  /// The spec without the comments, which repeat the notes.
  var body: String {
    text.split(separator: "\n").filter { !$0.hasPrefix("#") }.joined(separator: "\n")
  }
}
