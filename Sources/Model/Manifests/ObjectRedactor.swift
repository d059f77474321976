// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Values

/// Hides the secrets in two versions of an object, and still shows which of them change.
struct ObjectRedactor {
  typealias Pair = (old: JSONValue?, new: JSONValue?)

  private let object: APIObject
  private let redactor: Redactor
  /// The lines that plans may show; nil unless either version may contain decrypted values.
  private let publicLines: NonSecretLines?
  /// Whether `apply` has hidden a previous value because it could contain a password.
  private(set) var hasHiddenOldValues: Bool = false

  private static let secretFields = ["data", "stringData"]

  init(_ object: APIObject, replacing old: JSONValue? = nil) {
    self.object = object
    redactor = Redactor(object.passwords)
    if NonSecretLines.isMarked(object.content) {
      publicLines = object.publicLines
    } else {
      publicLines = NonSecretLines.isMarked(old) ? NonSecretLines(of: [object.content]) : nil
    }
  }

  mutating func apply(to pair: Pair) -> Pair { mask(pair, wanted: object.content, at: []) }

  /// Redacts secrets in an error message, because API servers quote the values that they reject.
  func redacting(message: String) -> String {
    let fields = object.kind == "Secret" ? Self.secretFields.compactMap { object.content[$0] } : []
    let texts = fields.flatMap(\.scalars)
    let decoded = texts.compactMap { Data(base64Encoded: $0) }.map { Sensitive(Array($0)) }
    let own = texts.map { Sensitive($0) } + decoded + object.content.passwords
    let shown = publicLines == nil ? message : Self.withoutValues(message)
    return Redactor(own + object.secrets).redact(shown)
  }

  /// Removes the values that a search for known secrets would miss: short and previous values,
  /// including those in a trailing diff.
  private static func withoutValues(_ message: String) -> String {
    let line = String(message.prefix { !$0.isNewline })
    let unquoted = line.replacing(/(field |webhook |PodSecurity )?"(?:[^"\\]|\\.)*"/) {
      match -> String in
      match.output.1 == nil ? Redactor.mark : String(match.output.0)
    }
    return unquoted.replacing(/[Vv]alue: ?-?[0-9.]+/, with: "value: \(Redactor.mark)")
  }

  /// `wanted` is the same part of the object as the spec has it.
  private mutating func mask(_ pair: Pair, wanted: JSONValue?, at path: [String]) -> Pair {
    switch pair {
    case (nil, nil): pair
    case (.object?, .object?), (.object?, nil), (nil, .object?): members(pair, wanted, path)
    case (.array?, .array?), (.array?, nil), (nil, .array?): items(pair, wanted, path)
    case (.object?, _), (.array?, _), (_, .object?), (_, .array?):
      (
        mask((pair.old, nil), wanted: nil, at: path).old,
        mask((nil, pair.new), wanted: wanted, at: path).new
      )
    default: scalar(pair, path)
    }
  }

  private mutating func members(_ pair: Pair, _ wanted: JSONValue?, _ path: [String]) -> Pair {
    var old = pair.old?.object ?? [:]
    var new = pair.new?.object ?? [:]
    let whole = pair.new ?? pair.old ?? .null
    for key in Set(old.keys).union(new.keys) {
      // Other clients may have put anything into the fields that the spec does not set.
      let isForeign = wanted?[key] == nil && old[key] == new[key] && key != "name"
      let masked: Pair =
        isForeign
        ? (nil, nil)
        : mask((old[key], new[key]), wanted: wanted?[key], at: path + [whole.name(of: key)])
      old[key] = masked.old
      new[key] = masked.new
    }
    return (pair.old.map { _ in .object(old) }, pair.new.map { _ in .object(new) })
  }

  /// Pairs each item with an equal item, an item of the same name, or else an unmatched item.
  private mutating func items(_ pair: Pair, _ wanted: JSONValue?, _ path: [String]) -> Pair {
    let before = pair.old?.array ?? []
    let after = pair.new?.array ?? []
    let own = wanted?.array ?? []
    func place(_ index: Int, in list: [JSONValue]) -> [String] {
      // The value of a flag may be the next argument.
      let flag = index > 0 ? list[index - 1].string ?? "" : ""
      return flag.hasPrefix("--") && !flag.contains("=") ? path + [flag] : path
    }
    var old = before
    var new = after
    var left = Array(before.indices)
    for (index, item) in after.enumerated() {
      let here = place(index, in: after)
      let alike = left.filter {
        before[$0]["name"] == item["name"] && place($0, in: before) == here
      }
      let previous =
        alike.first { before[$0] == item } ?? alike.first { !after.contains(before[$0]) }
      left.removeAll { $0 == previous }
      let model = item["name"] == nil ? item : own.first { $0["name"] == item["name"] }
      let masked = mask((previous.map { before[$0] }, item), wanted: model, at: here)
      if let previous { old[previous] = masked.old ?? .null }
      new[index] = masked.new ?? .null
    }
    for index in left {
      old[index] =
        mask((before[index], nil), wanted: nil, at: place(index, in: before)).old ?? .null
    }
    return (pair.old.map { _ in .array(old) }, pair.new.map { _ in .array(new) })
  }

  private mutating func scalar(_ pair: Pair, _ path: [String]) -> Pair {
    let isChanged = pair.old != nil && pair.old != pair.new
    if let label = label(of: pair, path) {
      func hide(_ value: JSONValue, _ text: String) -> JSONValue {
        value.string == ObjectText.hidden ? value : .string("(\(text))")
      }
      return (
        pair.old.map { hide($0, label) },
        pair.new.map { hide($0, isChanged ? "\(label), changed" : label) }
      )
    }
    return redacted(withoutDecrypted(pair, path), path, isChanged: isChanged)
  }

  private mutating func hideOldValue() -> String {
    hasHiddenOldValues = true
    return "(hidden)"
  }

  private mutating func withoutDecrypted(_ pair: Pair, _ path: [String]) -> Pair {
    guard let publicLines else { return pair }
    let before = Set((pair.old?.scalarText ?? "").split(separator: "\n"))
    let after = Set((pair.new?.scalarText ?? "").split(separator: "\n"))
    let old = pair.old.map { value in
      publicLines.hiding(value, at: path) { after.contains($0) ? "(encrypted)" : hideOldValue() }
    }
    let new = pair.new.map { value in
      publicLines.hiding(value, at: path) {
        pair.old == nil || before.contains($0) ? "(encrypted)" : "(encrypted, changed)"
      }
    }
    return (old, new)
  }

  private mutating func redacted(_ pair: Pair, _ path: [String], isChanged: Bool) -> Pair {
    var old = pair.old?.scalarText.map(redactor.redact)
    var new = pair.new?.scalarText.map(redactor.redact)
    if isChanged, let shown = new, old == shown, shown.contains(Redactor.mark) {
      new = shown.replacing(Redactor.mark, with: "[redacted, changed]")
    } else if isChanged, new?.contains(Redactor.mark) == true || isTemplatedText(at: path) {
      // The previous text may have a previous password, which is no longer known.
      let known = Set((new ?? "").split(separator: "\n") + [""])
      old = old?.split(separator: "\n", omittingEmptySubsequences: false)
        .map { known.contains($0) ? String($0) : hideOldValue() }.joined(separator: "\n")
    }
    func result(_ value: JSONValue?, _ text: String?) -> JSONValue? {
      text == value?.scalarText ? value : text.map { .string($0) }
    }
    return (result(pair.old, old), result(pair.new, new))
  }

  private func isTemplatedText(at path: [String]) -> Bool {
    !object.release.isEmpty && path.contains(where: ["data", "args", "command", "env"].contains)
  }

  /// Returns the placeholder for a value that must be hidden entirely.
  private func label(of pair: Pair, _ path: [String]) -> String? {
    if object.kind == "Secret", Self.secretFields.contains(path.first ?? "") { return "secret" }
    let texts = [pair.old, pair.new].compactMap { $0?.scalarText }
    let name = path.last ?? ""
    if texts.contains(where: { $0.isPassword(named: name) }) { return "secret" }
    // Charts restart pods with digests of their Secrets, from which one could guess a password.
    let isDigest = texts.contains { text in
      let words = text.split(separator: " ", maxSplits: 1)
      return words.last.map { $0.utf8.count >= 32 && $0.allSatisfy(\.isHexDigit) } ?? false
    }
    let isNamed =
      ["annotations", "labels"].contains(path.dropLast().last ?? "")
      && (name.lowercased().contains("checksum") || name.lowercased().hasSuffix("hash"))
    return isDigest || isNamed ? "checksum" : nil
  }
}

extension JSONValue {
  /// The values that are passwords, tokens or keys according to their names.
  package var passwords: [Sensitive] {
    array.flatMap(\.passwords)
      + object.flatMap { key, value -> [Sensitive] in
        guard let text = value.scalarText else { return value.passwords }
        return text.isPassword(named: name(of: key)) ? [Sensitive(text)] : []
      }
  }

  /// The name of a member; for the `value` of an environment variable, the variable's name.
  func name(of key: String) -> String {
    key == "value" ? self["name"]?.string ?? key : key
  }

  /// The text of a string or a number.
  var scalarText: String? {
    switch self {
    case .number, .largeInteger: String(decoding: encoded, as: UTF8.self)
    default: string
    }
  }

  fileprivate var scalars: [String] {
    scalarText.map { [$0] } ?? (array + Array(object.values)).flatMap(\.scalars)
  }
}

extension String {
  /// Whether the value is a password; `existingSecret` only names an object, and `enable-auth` is a
  /// Boolean.
  fileprivate func isPassword(named name: String) -> Bool {
    Redactor.namesSecret(name) && !name.hasPrefix("existing") && !hasPrefix("--")
      && !["", "true", "false"].contains(self)
  }
}
