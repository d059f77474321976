// SPDX-License-Identifier: Apache-2.0

/// The package archives in this machine's apt configuration, in both formats of sources.list(5).
struct AptSources: Sendable, Equatable {
  /// One archive and suite of binary packages.
  struct Entry: Sendable, Equatable {
    var uri: String
    var suite: String
    var components: [String]
    /// The keyring, if the entry names a file.
    var keyring: String?
  }

  private(set) var entries: [Entry] = []

  /// Adds the entries of a one-line style file (`sources.list`, `*.list`).
  mutating func add(list text: String) {
    for line in Self.lines(text) {
      var words = line.split(whereSeparator: \.isWhitespace).map(String.init)
      guard words.first == "deb" else { continue }
      words.removeFirst()
      var keyring: String?
      if words.first?.hasPrefix("[") == true {
        // "[ signed-by=FILE arch=amd64 ]": to the closing bracket.
        guard let end = words.firstIndex(where: { $0.hasSuffix("]") }) else { continue }
        let options = words[...end].map { $0.filter { !"[]".contains($0) } }
        keyring = options.first { $0.hasPrefix("signed-by=/") }.map { String($0.dropFirst(10)) }
        words.removeFirst(end + 1)
      }
      guard words.count >= 2 else { continue }
      entries.append(
        Entry(uri: words[0], suite: words[1], components: Array(words[2...]), keyring: keyring)
      )
    }
  }

  /// Adds the entries of a deb822 style file (`*.sources`).
  mutating func add(deb822 text: String) {
    for stanza in Self.stanzas(text) {
      func words(_ field: String) -> [String] {
        (stanza[field] ?? "").split(whereSeparator: \.isWhitespace).map(String.init)
      }
      guard words("types").contains("deb"), words("enabled").first?.lowercased() != "no" else {
        continue
      }
      let keyring = words("signed-by").first { $0.hasPrefix("/") }
      for uri in words("uris") {
        for suite in words("suites") {
          entries.append(
            Entry(uri: uri, suite: suite, components: words("components"), keyring: keyring)
          )
        }
      }
    }
  }

  /// Replaces `mirror+file:` addresses (apt-transport-mirror(1)) with the first address in the
  /// file.
  mutating func resolveMirrorFiles(read: (String) -> String?) {
    for index in entries.indices where entries[index].uri.hasPrefix("mirror+file:") {
      var path = String(entries[index].uri.dropFirst("mirror+file:".count))
      while path.hasPrefix("//") { path.removeFirst() }
      let first = read(path).flatMap { Self.lines($0).first }?
        .split(whereSeparator: \.isWhitespace).first
      if let first { entries[index].uri = String(first) }
    }
  }

  /// Returns the archive of a distribution: an entry for the suite `release`, or else one for
  /// another release; nil if there is none.
  ///
  /// Other repositories may also use a release's name for their suite. A distribution's archive has
  /// the path `…/debian` or the distribution's keyring.
  func archive(of distribution: Distribution, for release: String) -> Entry? {
    func belongs(_ entry: Entry) -> Bool {
      entry.components.contains("main")
        && ["http://", "https://", "file:/"].contains(where: entry.uri.hasPrefix)
        && !entry.suite.hasSuffix("-security") && !entry.suite.contains("/")
        && (Self.lastPathPart(entry.uri) == distribution.rawValue[...]
          || entry.keyring?.contains("\(distribution.rawValue)-archive-keyring") == true)
    }
    let found = entries.filter(belongs)
    return found.first { $0.suite == release } ?? found.first
  }

  private static func lastPathPart(_ uri: String) -> Substring? {
    uri.split(separator: "/").last
  }

  private static func lines(_ text: String) -> [Substring] {
    text.split(whereSeparator: \.isNewline).compactMap { line in
      let bare = line.prefix { $0 != "#" }
      return bare.allSatisfy(\.isWhitespace) ? nil : bare
    }
  }

  /// Returns the fields of each stanza by lower-case name, with continuation lines joined.
  private static func stanzas(_ text: String) -> [[String: String]] {
    var stanzas: [[String: String]] = [[:]]
    var field: String?
    for line in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) {
      if line.hasPrefix("#") { continue }
      if line.allSatisfy(\.isWhitespace) {
        stanzas.append([:])
        field = nil
      } else if line.first?.isWhitespace == true, let field {
        stanzas[stanzas.count - 1][field, default: ""] += " " + line
      } else if let colon = line.firstIndex(of: ":") {
        let name = line[..<colon].lowercased()
        stanzas[stanzas.count - 1][name] = String(line[line.index(after: colon)...])
        field = name
      }
    }
    return stanzas
  }
}
