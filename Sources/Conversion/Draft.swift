// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// A spec in the making, which knows where each value comes from and what was never read.
///
/// So nothing of the source is lost without a word, also no key that the conversion does not know.
struct Draft {
  /// What becomes of a value that the spec's rules refuse.
  enum Refused {
    case leftOut
    /// Dropping it would change the cluster, so the user must correct it.
    case kept
  }

  private struct Assignment {
    let path: SpecPath
    let value: JSONValue
    let isItem: Bool
    let source: Source?
    let refused: Refused
  }

  private var assignments: [Assignment] = []
  private var read: Set<Source.ID> = []
  private(set) var notes: [Diagnostic] = []
  /// Keys that have no meaning for Kubewright.
  private(set) var needless: [Source] = []
  /// The texts of new files beside the spec, by name.
  var files: [String: String] = [:]

  // MARK: Values

  /// Sets the value at `path`, which begins below `spec`.
  mutating func set(
    _ path: SpecPath,
    _ value: JSONValue,
    from source: Source? = nil,
    _ refused: Refused = .leftOut
  ) {
    use(source)
    assignments.append(
      Assignment(path: path, value: value, isItem: false, source: source, refused: refused)
    )
  }

  /// Sets a text as it is written, if there is one.
  mutating func copy(_ source: Source?, to path: SpecPath, _ refused: Refused = .leftOut) {
    if let text = source?.text { set(path, .string(text), from: source, refused) }
  }

  /// Adds an item to a list, unless the list has it.
  mutating func add(
    _ path: SpecPath,
    _ value: JSONValue,
    from source: Source? = nil,
    _ refused: Refused = .leftOut
  ) {
    use(source)
    guard !assignments.contains(where: { $0.path == path && $0.value == value }) else { return }
    assignments.append(
      Assignment(path: path, value: value, isItem: true, source: source, refused: refused)
    )
  }

  func has(_ path: SpecPath) -> Bool { assignments.contains { $0.path == path } }

  /// Returns the text of a value, which then counts as carried over.
  mutating func take(_ source: Source?) -> String? {
    if source?.text != nil { use(source) }
    return source?.text
  }

  mutating func use(_ source: Source?) {
    if let source { read.insert(source.id) }
  }

  // MARK: What is not carried over

  mutating func skip(_ source: Source?, _ keys: String...) {
    for found in keys.compactMap({ source?[$0] }) where !found.isEmpty {
      use(found)
      needless.append(found)
    }
  }

  mutating func leaveOut(_ source: Source?, _ why: String) {
    guard let source, !source.isEmpty else { return }
    say(source, "is not carried over: \(why)", .warning)
  }

  /// Tells what the user must know or do about a value.
  mutating func say(_ source: Source, _ message: String, _ severity: Diagnostic.Severity = .note) {
    read.insert(source.id)
    remark(source, message, severity)
  }

  /// Like `say`, but the keys inside `source` are still to be read.
  mutating func remark(_ source: Source, _ message: String, _ severity: Diagnostic.Severity = .note)
  {
    notes.append(Diagnostic(severity, at: source.position, keyPath: "\(source.path)", message))
  }

  /// Names the outermost values of a document that nothing has read.
  mutating func leaveOutUnread(in root: Source) {
    func unread(_ source: Source) -> (isWhole: Bool, parts: [Source]) {
      if read.contains(source.id) { return (false, []) }
      let inner = source.children.filter { !$0.isEmpty || read.contains($0.id) }.map(unread)
      let isWhole = inner.allSatisfy(\.isWhole)
      // A mapping with one key says less than that key.
      let isOneKey = inner.count == 1 && !source.members.isEmpty
      return (isWhole, isWhole && !isOneKey ? [source] : inner.flatMap(\.parts))
    }
    for source in unread(root).parts { leaveOut(source, "the spec has no key for it") }
  }

  // MARK: The spec

  /// Returns the keys below `spec`, without the values that the spec's rules refuse.
  ///
  /// `check` returns the errors of such keys.
  mutating func spec(check: (JSONValue) -> [Diagnostic]) -> JSONValue {
    while true {
      let (spec, places) = assembled
      var refused: Set<Int> = []
      for error in check(spec) {
        let key = error.keyPath + "."
        let index = places.lastIndex {
          key.hasPrefix("spec.\($0).") || key.hasPrefix("spec.\($0)[")
        }
        guard let index, assignments[index].refused == .leftOut, refused.insert(index).inserted
        else { continue }
        let meant = error.suggestion.map { "; did you mean '\($0)'?" } ?? ""
        leaveOut(assignments[index].source, "\(error.keyPath): \(error.message)\(meant)")
      }
      guard !refused.isEmpty else { return spec }
      assignments = assignments.indices.filter { !refused.contains($0) }.map { assignments[$0] }
    }
  }

  /// The keys below `spec`, and the place of each assignment in them.
  private var assembled: (JSONValue, [SpecPath]) {
    var spec: JSONValue = [:]
    var counts: [SpecPath: Int] = [:]
    let places = assignments.map { assignment in
      var path = assignment.path
      if assignment.isItem {
        path = path[counts[path, default: 0]]
        counts[assignment.path, default: 0] += 1
      }
      spec = Self.setting(path.steps[...], to: assignment.value, in: spec)
      return path
    }
    return (spec, places)
  }

  private static func setting(
    _ steps: ArraySlice<SpecPath.Step>,
    to value: JSONValue,
    in outer: JSONValue?
  ) -> JSONValue {
    switch steps.first {
    case nil: return value
    case .key(let key)?:
      var entries = outer?.entries ?? []
      let inner = (key: key, value: setting(steps.dropFirst(), to: value, in: outer?[key]))
      if let index = entries.firstIndex(where: { $0.key == key }) {
        entries[index] = inner
      } else {
        entries.append(inner)
      }
      return .ordered(entries)
    case .index(let index)?:
      var items = outer?.array ?? []
      let inner = setting(steps.dropFirst(), to: value, in: outer?[index])
      if index < items.count { items[index] = inner } else { items.append(inner) }
      return .array(items)
    }
  }
}
