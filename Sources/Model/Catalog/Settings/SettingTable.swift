// SPDX-License-Identifier: Apache-2.0

import Values

/// Parses `settings.txt`, whose header describes the format.
struct SettingTable: Sendable {
  /// The flags or the fields of one component.
  struct Section: Sendable {
    private(set) var rows: [ComponentSetting] = []
    private var indices: [String: Int] = [:]
    private var patterns: [ComponentSetting] = []

    subscript(name: String) -> ComponentSetting? {
      indices[name].map { rows[$0] } ?? patterns.first { name.hasPrefix($0.name.dropLast()) }
    }

    fileprivate mutating func add(_ row: ComponentSetting) throws {
      guard indices.updateValue(rows.count, forKey: row.name) == nil else { throw Malformed() }
      rows.append(row)
      if row.name.hasSuffix("*") { patterns.append(row) }
    }
  }

  private struct Malformed: Error {}

  static let standard: Self = Self(PackageResources.settings_txt)

  private(set) var sections: [SettingNames: Section] = [:]
  /// Lines that cannot be parsed; a test checks that there are none.
  private(set) var malformed: [String] = []
  private var sharedTexts: [String: String] = [:]

  init(_ text: [UInt8]) {
    var components: [SettingNames] = []
    for bytes in text.split(separator: UInt8(ascii: "\n")) where bytes.first != UInt8(ascii: "#") {
      let line: String = String(decoding: bytes, as: UTF8.self)
      do {
        if line.hasPrefix("$") {
          let (name, text): (String, String) = try Self.cell(line)
          guard sharedTexts.updateValue(text, forKey: name) == nil else { throw Malformed() }
        } else if line.hasPrefix(" ") {
          try add(row: line, to: components)
        } else {
          components = try Self.split(line, at: " ").map {
            try Self.require(SettingNames(flagsOf: $0))
          }
        }
      } catch {
        malformed.append(line)
      }
    }
  }

  // MARK: Rows

  private mutating func add(row: String, to components: [SettingNames]) throws {
    let parts: [String] = Self.split(row, at: "|")
    var names: ArraySlice<String> = Self.split(parts.first ?? "", at: " ")[...]
    let flag: String? = names.first?.hasPrefix("--") == true ? names.popFirst() : nil
    let field: String? = names.popFirst()
    guard names.isEmpty, flag != nil || field != nil, field?.first != "-", !components.isEmpty
    else { throw Malformed() }

    var flagCells: [String: String] = [:]
    var fieldCells: [String: String] = [:]
    for (label, written) in try parts.dropFirst().map(Self.cell) {
      let text: String = written.hasPrefix("$") ? try Self.require(sharedTexts[written]) : written
      func store(_ column: String, in cells: inout [String: String]) throws {
        guard cells.updateValue(text, forKey: column) == nil else { throw Malformed() }
      }
      let words: [String] = Self.split(label, at: " ")
      switch (words.first, words.count) {
      case ("flag", 2) where flag != nil: try store(words[1], in: &flagCells)
      case ("field", 2) where field != nil: try store(words[1], in: &fieldCells)
      default:
        try store(label, in: &flagCells)
        try store(label, in: &fieldCells)
      }
    }

    for component in components {
      if let flag {
        var setting: ComponentSetting = try Self.setting(String(flag.dropFirst(2)), flagCells)
        setting.field = field
        try sections[component, default: Section()].add(setting)
      }
      if let field {
        guard case .flags(let server) = component, let kind = server.configKind else {
          throw Malformed()
        }
        try sections[.fields(kind), default: Section()].add(Self.setting(field, fieldCells))
      }
    }
  }

  private static func setting(_ name: String, _ cells: [String: String]) throws -> ComponentSetting
  {
    var setting: ComponentSetting = ComponentSetting(name: name)
    for (column, text) in cells {
      switch column {
      case "reason": setting.reason = .init(why: text, cis: cells["cis"], specKey: cells["key"])
      case "key", "cis": guard cells["reason"] != nil else { throw Malformed() }
      case "owned": setting.advice = text
      case "value": setting.value = try json(text)
      case "adopt": setting.adoption = try adoption(text)
      case "missing": setting.whenMissing = try whenMissing(text)
      default: throw Malformed()
      }
    }
    return setting
  }

  // MARK: Cells

  private static func adoption(_ text: String) throws -> ComponentSetting.Adoption {
    if text == "replace" { return .replace }
    if text == "convert" { return .convert }
    if let values = rest(of: text, after: "replace if ") { return .replaceIf(try list(values)) }
    let parts: [Substring] = rest(of: text, after: "warn ")?.split(separator: " unless ") ?? []
    guard parts.count == 2 else { throw Malformed() }
    return .warn(String(parts[0]), unless: try list(parts[1]))
  }

  private static func whenMissing(_ text: String) throws -> ComponentSetting.WhenMissing {
    if text == "replace" { return .replace }
    if let warning = rest(of: text, after: "warn ") { return .warn(String(warning)) }
    let parts: [Substring] = rest(of: text, after: "keep ")?.split(separator: " instead of ") ?? []
    guard parts.count == 2 else { throw Malformed() }
    return try .keep(json(parts[0]), insteadOf: json(parts[1]))
  }

  private static func list(_ text: Substring) throws -> [String] {
    guard case .array(let items) = try json(text) else { throw Malformed() }
    return try items.map { try require($0.string) }
  }

  private static func json(_ text: some StringProtocol) throws -> JSONValue {
    try require(JSONValue.parse(Array(text.utf8)))
  }

  private static func cell(_ text: String) throws -> (label: String, text: String) {
    let parts: [String] = split(text, at: ":", maxSplits: 1)
    guard parts.count == 2 else { throw Malformed() }
    return (parts[0], parts[1])
  }

  private static func rest(of text: String, after prefix: String) -> Substring? {
    text.hasPrefix(prefix) ? text.dropFirst(prefix.count) : nil
  }

  /// Splits a text, and trims the spaces around each part.
  private static func split(_ text: String, at mark: Unicode.Scalar, maxSplits: Int = .max)
    -> [String]
  {
    text.utf8.split(separator: UInt8(ascii: mark), maxSplits: maxSplits).map { bytes in
      var part: Substring = Substring(bytes).drop { $0 == " " }
      while part.last == " " { part.removeLast() }
      return String(part)
    }
  }

  private static func require<Value>(_ value: Value?) throws -> Value {
    guard let value else { throw Malformed() }
    return value
  }
}
