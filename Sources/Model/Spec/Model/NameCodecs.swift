// SPDX-License-Identifier: Apache-2.0

import Values

extension Codec where Value == String {
  /// A DNS label, such as the cluster's name, which is used as a directory name and a context name.
  static var label: Self {
    name(
      "a name of lower-case letters, digits and dashes",
      example: "production",
      pattern: "^\(TextFormat.labelPattern)$",
      maximumLength: 63
    ) { NameSyntax.isLabel($0) }
  }

  /// A node's name.
  ///
  /// It becomes the value of the kubernetes.io/hostname label, so the limit is 63 characters, not
  /// 253.
  static var nodeName: Self {
    name(
      "a DNS name of lower-case letters, digits, dashes and dots",
      example: "node-1",
      pattern: "^\(TextFormat.subdomainPattern)$",
      maximumLength: 63
    ) { NameSyntax.isSubdomain($0) }
  }

  static var dnsDomain: Self {
    name("a DNS domain", example: "cluster.local", pattern: "^\(TextFormat.subdomainPattern)$") {
      NameSyntax.isHostName($0)
    }
  }

  /// A subject alternative name: an address, or a DNS name whose first label may be `*`.
  static var subjectAlternativeName: Self {
    name(
      "an IP address or a DNS name",
      example: "kubernetes.example.com",
      pattern: "^((\\*\\.)?\(TextFormat.subdomainPattern)|\(TextFormat.addressPattern))$"
    ) { text in
      IPAddress(text) != nil
        || NameSyntax.isHostName(text.hasPrefix("*.") ? String(text.dropFirst(2)) : text)
    }
  }

  /// The name of an admission plugin; the available plugins depend on the release.
  static var admissionPlugin: Self {
    word(
      "the name of an admission plugin",
      example: "AlwaysPullImages",
      pattern: "^[A-Za-z]+$",
      maximumLength: 63
    )
  }

  static var labelKey: Self {
    name(
      "a label's key",
      example: "tier",
      pattern: "^(\(TextFormat.subdomainPattern)/)?\(TextFormat.qualifiedPattern)$",
      maximumLength: 317
    ) { NameSyntax.isKey($0) }
  }

  static var labelValue: Self {
    text(
      "a label's value (letters, digits, and -_. inside)",
      example: "storage",
      pattern: "^(\(TextFormat.qualifiedPattern))?$",
      maximumLength: 63
    ) { NameSyntax.isLabelValue($0) ? $0 : nil }
  }

  /// A name that is used as written; if only its case is wrong, the error suggests lower case.
  private static func name(
    _ noun: String,
    example: String,
    pattern: String,
    maximumLength: Int = 253,
    isValid: @escaping @Sendable (String) -> Bool
  ) -> Self {
    text(noun, example: example, pattern: pattern, maximumLength: maximumLength) {
      (text) throws(ParseError) in
      if isValid(text) { return text }
      let lower = text.lowercased()
      guard lower != text, isValid(lower) else { return nil }
      throw ParseError("\(Excerpt.quoted(text)) is not \(noun)", suggestion: lower)
    }
  }
}

extension Codec where Value == [String: String] {
  /// Labels of a node.
  static var labels: Self { map(keys: .labelKey, values: .labelValue) }
}

extension Codec where Value == Taint {
  static var taint: Self {
    let effects = Taint.Effect.allCases.map(\.rawValue)
    return text(
      "a taint",
      example: "dedicated=storage:NoSchedule",
      pattern: "^[^=:]+(=[^=:]*)?:(\(effects.joined(separator: "|")))$",
      maximumLength: 400
    ) { (text) throws(ParseError) in
      guard let colon = text.lastIndex(of: ":") else { return nil }
      let word = String(text[text.index(after: colon)...])
      guard let effect = Taint.Effect(rawValue: word) else {
        throw ParseError(
          "\(Excerpt.quoted(word)) is not a taint's effect",
          allowed: effects,
          suggestion: NearestSpelling.of(word, among: effects)
        )
      }
      let parts = text[..<colon].split(
        separator: "=",
        maxSplits: 1,
        omittingEmptySubsequences: false
      )
      let key = String(parts.first ?? "")
      let value = parts.count > 1 ? String(parts[1]) : ""
      guard NameSyntax.isKey(key) else {
        throw ParseError("\(Excerpt.quoted(key)) is not a taint's key")
      }
      guard NameSyntax.isLabelValue(value) else {
        throw ParseError("\(Excerpt.quoted(value)) is not a taint's value")
      }
      return Taint(key: key, value: value, effect: effect)
    }
  }
}
