// SPDX-License-Identifier: Apache-2.0

/// Finds unknown secrets by their format, or by the name that precedes them.
struct SecretPatterns {
  private let text: [UInt8]

  /// The suffixes of names whose values are always secret, in lower case.
  private static let passwordNames = bytes("password passwd passphrase activation-code")
  /// Suffixes of secret names that also occur in sentences: `cannot get token: connection refused`.
  private static let tokenNames = bytes(
    "token secret authorization auth credential credentials signature key-data access_key "
      + "access-key accesskey secret_key secret-key secretkey api_key api-key apikey"
  )
  private static let fieldNames =
    passwordNames + tokenNames + bytes("_pass _pwd private_key privatekey licensekey license_key")
  /// The schemes of the HTTP Authorization header.
  private static let schemes = bytes("bearer basic")
  /// The prefixes of base64-encoded JSON (JSON web tokens), EKS tokens and age keys.
  private static let prefixes = bytes("eyJ k8s-aws-v1. AGE-SECRET-KEY-")

  private static func bytes(_ words: String) -> [[UInt8]] {
    words.split(separator: " ").map { Array($0.utf8) }
  }

  /// Returns the ranges of secrets; they may overlap.
  static func ranges(in text: [UInt8]) -> [Range<Int>] {
    let shapes = Self(text: text)
    var found: [Range<Int>] = []
    var start = 0
    while start < text.count {
      let end = shapes.skip(from: start, while: isWordByte)
      guard end > start else {
        // The letter of an escape such as \n is not part of the next word.
        let isEscape = text[start] == 0x5C && "nrt\\".utf8.contains(shapes[start + 1])
        start += isEscape ? 2 : 1
        continue
      }
      let word = start..<end
      if word.count >= 20 { found += shapes.tokens(in: word) }
      if let value = shapes.enclosed(after: word) ?? shapes.value(after: word), !value.isEmpty {
        found.append(value)
      }
      start = end
    }
    return found
  }

  /// Whether a line of a configuration file has a password or a token.
  ///
  /// Random text alone does not count, because certificates and public keys consist of it.
  static func hasCredential(_ line: [UInt8]) -> Bool {
    let shapes = Self(text: line)
    let words: [ArraySlice<UInt8>] = line.split(whereSeparator: { !isWordByte($0) })
    let isNetrc: Bool = words.first.map { bytes("machine login").contains(Array($0)) } == true
    return words.contains { word in
      if word.count >= 20, prefixes.contains(where: word.starts) { return true }
      if shapes.enclosed(after: word.indices) != nil { return true }
      let isName: Bool =
        shapes.ends(word.indices, in: fieldNames + bytes("presharedkey"))
        || word.elementsEqual("pass".utf8)
      let sign: Int = shapes.skip(from: word.endIndex) { $0 == 0x20 || $0 == 0x22 || $0 == 0x27 }
      let isAssigned: Bool = shapes[sign] == 0x3D || shapes[sign] == 0x3A
      return isName && (isAssigned || isNetrc)
        && shapes.isCredential(from: isAssigned ? sign + 1 : sign)
    }
  }

  /// Whether the value is a credential rather than a path, a variable, a Boolean or a sentence.
  private func isCredential(from index: Int) -> Bool {
    var start: Int = skip(from: index) { $0 == 0x20 }
    let quote: UInt8? = self[start] == 0x22 || self[start] == 0x27 ? self[start] : nil
    if quote != nil { start += 1 }
    let end: Int = skip(from: start) { quote == nil ? $0 > 0x20 : $0 != quote }
    guard end - start >= 4 else { return false }
    let value: [UInt8] = Array(text[start..<end])
    let isVariable: Bool = value[0] == 0x24 && !value[1].isLowercaseLetter
    let isSentence: Bool = quote == nil && self[skip(from: end) { $0 == 0x20 }].isLowercaseLetter
    return value[0] != 0x2F && !isVariable && !isSentence && !Self.ordinaryValues.contains(value)
  }

  /// Boolean words, and the values of `passwd:` in nsswitch.conf.
  private static let ordinaryValues: [[UInt8]] = bytes(
    "true false none null required enabled files compat systemd ldap"
  )

  /// Whether the value of a field or a variable with this name is a secret.
  static func namesSecret(_ name: String) -> Bool {
    let shapes = Self(text: Array(name.utf8))
    return !name.isEmpty && shapes.ends(shapes.text.indices, in: fieldNames)
  }

  /// Letters, digits, and `+-./_`.
  private static func isWordByte(_ byte: UInt8) -> Bool {
    byte.isLetterOrDigit || byte >= 0x2D && byte <= 0x2F || byte == 0x2B || byte == 0x5F
  }

  /// Returns the byte at `index`, or a line feed past the end of the text.
  private subscript(index: Int) -> UInt8 { index < text.count ? text[index] : 0x0A }

  private func skip(from start: Int, while holds: (UInt8) -> Bool) -> Int {
    var end = start
    while end < text.count, holds(text[end]) { end += 1 }
    return end
  }

  private func has(_ part: String, at index: Int) -> Bool {
    index >= 0 && index < text.count && text[index...].starts(with: part.utf8)
  }

  // MARK: Words that are secrets

  private func tokens(in word: Range<Int>) -> [Range<Int>] {
    if Self.prefixes.contains(where: text[word].starts) { return [word] }
    let parts = text[word].split(separator: 0x2E, omittingEmptySubsequences: false)
    // A kubeadm bootstrap token: abcdef.0123456789abcdef.
    if parts.count >= 2, parts[0].count == 6, parts[1].count == 16,
      parts.dropFirst(2).allSatisfy(\.isEmpty),
      parts.joined().allSatisfy({ $0.isLowercaseLetter || $0.isDigit })
    {
      return [word]
    }
    guard word.count >= 32 else { return [] }
    // Random bytes in base64. Digests use a single letter case, and names and paths have few
    // capitals.
    return parts.filter { part in
      part.count >= 32 && part.count(where: \.isUppercaseLetter) * 6 >= part.count
        && part.count(where: \.isLowercaseLetter) * 6 >= part.count
        && (part.contains { $0.isDigit || $0 == 0x2B } || self[part.endIndex] == 0x3D)
    }.map(\.indices)
  }

  // MARK: Secrets between delimiters

  private func enclosed(after word: Range<Int>) -> Range<Int>? {
    let start = word.upperBound
    if text[word.lowerBound] == 0x4B, has("PRIVATE KEY-----", at: word.lowerBound - 8) {
      // A PEM key, whose lines may be prefixed or joined.
      let begin = word.lowerBound + 8
      let before = text[max(0, word.lowerBound - 36)..<word.lowerBound]
      guard before.firstRange(of: "BEGIN".utf8) != nil else { return nil }
      let end = text[begin...].prefix(16_384).firstRange(of: "-----END".utf8)?.lowerBound
      return begin..<(end ?? skip(from: begin) { $0 != 0x0A })
    }
    guard self[start] == 0x3A else { return nil }
    if has("://", at: start) {
      // The user and password of a URL.
      let end = skip(from: start + 3) { $0 > 0x20 && $0 != 0x2F && $0 != 0x22 }
      return text[(start + 3)..<end].lastIndex(of: 0x40).map { (start + 3)..<$0 }
    }
    guard has(",Value:", at: word.lowerBound - 1) else { return nil }
    // The kubelet logs the environment of a container that does not start.
    let line = text[(start + 1)..<skip(from: start) { $0 != 0x0A }]
    return (start + 1)..<(line.firstRange(of: ",ValueFrom:".utf8)?.lowerBound ?? line.endIndex)
  }

  // MARK: Named values

  /// Returns the value in `name=value`, `name: value`, `"name":"value"` and `--name value`.
  private func value(after word: Range<Int>) -> Range<Int>? {
    let sign = skip(from: word.upperBound) { $0 == 0x22 || $0 == 0x27 || $0 == 0x5C }
    let next = skip(from: sign) { $0 == 0x20 }
    let isAssigned = self[next] == 0x3D || self[next] == 0x3A
    let isScheme = word.count <= 6 && ends(word, in: Self.schemes)
    guard isAssigned || sign == word.upperBound && (isScheme || has("--", at: word.lowerBound))
    else { return nil }
    let isPassword = ends(word, in: Self.passwordNames)
    guard isPassword || isScheme || ends(word, in: Self.tokenNames) else { return nil }
    var start = skip(from: isAssigned ? next + 1 : next) { $0 == 0x20 }
    let quote = skip(from: start) { $0 == 0x5C }
    if self[quote] == 0x22 || self[quote] == 0x27 { return quoted(by: start...quote) }
    // Go prints a header as map[Name:[value]].
    if self[start] == 0x5B, self[start + 1].isLetterOrDigit { start += 1 }
    guard self[start] != 0x7B, self[start] != 0x5B else { return nil }
    var end = skip(from: start) { $0 > 0x20 && $0 != 0x22 }
    while end > start, ",\\".utf8.contains(text[end - 1]) { end -= 1 }
    let isWord = text[start..<end].dropFirst().allSatisfy { $0.isLowercaseLetter || $0 == 0x3A }
    return isPassword || self[next] == 0x3D || !isWord || end - start > 16 ? start..<end : nil
  }

  /// Returns the text up to the closing quote at the same escaping level, or to the end of the
  /// line.
  private func quoted(by opening: ClosedRange<Int>) -> Range<Int> {
    let start = opening.upperBound + 1
    var end = start
    while self[end] != 0x0A {
      let quote = skip(from: end) { $0 == 0x5C }
      if self[quote] == 0x0A { return start..<quote }
      // Each level of quoting doubles the backslashes of the text.
      if self[quote] == text[opening.upperBound],
        (quote - end) % (2 * opening.count) == opening.count - 1
      {
        return start..<(quote - opening.count + 1)
      }
      end = quote + 1
    }
    return start..<end
  }

  private func ends(_ word: Range<Int>, in names: [[UInt8]]) -> Bool {
    let last = text[word.upperBound - 1] | 0x20
    return names.contains { name in
      name[name.count - 1] == last && name.count <= word.count
        && text[word].suffix(name.count).elementsEqual(name) { $0 | 0x20 == $1 | 0x20 }
    }
  }
}
