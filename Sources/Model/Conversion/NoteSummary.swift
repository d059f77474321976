// SPDX-License-Identifier: Apache-2.0

import Values

/// The notes of a conversion by importance, with keys that share a message combined into one note.
struct NoteSummary {
  /// Omitted settings first, then the other warnings, then the notes.
  private let important: [Diagnostic]
  /// Notes that apply to most files of the tool and rarely need action.
  private let routine: [Diagnostic]
  private let topics: [String]

  /// The maximum number of hosts or items that a warning lists for one key; the rest are counted.
  private static let mostRepeats: Int = 5

  /// `topics` has a short label for each routine message.
  init(_ notes: [Diagnostic], topics: [String: String]) {
    func topic(_ note: Diagnostic) -> String? {
      note.message.hasSuffix(SpecDraft.ownWay)
        ? "keys that only the tool needs" : topics[note.message]
    }
    func rank(_ note: Diagnostic) -> Int {
      note.severity == .note ? 2 : note.isOmission ? 0 : 1
    }
    let others: [Diagnostic] = Self.grouped(notes.filter { topic($0) == nil })
    important = (0...2).flatMap { wanted in others.filter { rank($0) == wanted } }
    routine = Self.grouped(notes.filter { topic($0) != nil })
    self.topics = notes.compactMap(topic).distinct
  }

  /// The important notes for a terminal; a note that many files share gets one line.
  var condensed: [Diagnostic] {
    var same: [String: [Diagnostic]] = Dictionary(grouping: important, by: \.explanation)
    return important.compactMap { note -> Diagnostic? in
      guard let count = same[note.explanation]?.count else { return nil }
      guard count > Self.mostRepeats else { return note }
      same[note.explanation] = nil
      var first: Diagnostic = note
      first.message += " (also in \(count - 1) more files)"
      return first
    }
  }

  /// Returns a single note that summarizes the routine notes.
  func overview(at position: SourcePosition) -> [Diagnostic] {
    let message: String = "the top of the spec explains: \(topics.joined(separator: "; "))"
    return topics.isEmpty ? [] : [Diagnostic(.note, at: position, message)]
  }

  /// The lines for the top of the spec.
  var comments: [String] {
    var lines: [String] = important.map(\.description)
    if !routine.isEmpty { lines.append("Routine matters:") }
    for note in routine {
      let place: String = note.keyPath.isEmpty ? "" : "\(note.position): "
      var line: String = "*"
      for word in (place + note.explanation).split(separator: " ") {
        if line.count + word.count > 96 {
          lines.append(line)
          line = " "
        }
        line += " \(word)"
      }
      lines.append(line)
    }
    return lines
  }

  private static func grouped(_ notes: [Diagnostic]) -> [Diagnostic] {
    let index: Regex<Substring> = /\[\d+\]|^hostvars(?:\.[\w-]+|\['[^']*'\])/
    let bracketed: Regex<(Substring, Substring)> = #/\['(\w+)'\]/#
    var kinds: [String] = []
    var groups: [String: [Diagnostic]] = [:]
    for var note in notes {
      // Ansible names contain underscores, so key paths put them in brackets.
      let dotted = note.keyPath.replacing(bracketed) { match -> String in ".\(match.1)" }
      note.keyPath = String(dotted.trimmingPrefix("."))
      let message: String =
        note.message.contains("[") ? note.message.replacing(index, with: "") : note.message
      let kind: String = "\(note.position.file) \(note.severity) \(message)"
      if groups[kind] == nil { kinds.append(kind) }
      groups[kind, default: []].append(note)
    }
    return kinds.compactMap { kind -> Diagnostic? in
      guard let group = groups[kind], var first = group.first else { return nil }
      let path: String = first.keyPath
      let parent: String = path.lastIndex(of: ".").map { String(path[...$0]) } ?? ""
      var seen: Set<String> = [""]
      var repeats: [String: Int] = [:]
      var others: [String] = []
      for other in group {
        var words: [String] = []
        if other.keyPath != path { words.append(String(other.keyPath.trimmingPrefix(parent))) }
        if other.position.line != first.position.line {
          words.append("line \(other.position.line)")
        }
        let place: String = words.joined(separator: " in ")
        guard seen.insert(place).inserted else { continue }
        let key: String = other.keyPath.replacing(index, with: "")
        repeats[key, default: 0] += 1
        if repeats[key, default: 0] <= mostRepeats { others.append(place) }
      }
      let rest: Int = seen.count - 1 - others.count
      if rest > 0 { others.append("and \(rest) more of these keys") }
      if !others.isEmpty { first.message += " (also \(others.joined(separator: ", ")))" }
      return first
    }
  }
}
