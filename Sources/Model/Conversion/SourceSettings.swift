// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// The fate of each leaf of the input: carried over, equal to our behaviour, or named in a warning.
///
/// Only leaves are settled, and those that are still open at the end get a warning. So a key that
/// a tool does not know is never lost in silence. A null counts as a key that is not there.
struct SourceSettings {
  private var settled: Set<Source.ID> = []
  private var pieces: [Source.ID: [Source]] = [:]
  private var reasons: [Source.ID: String] = [:]
  private var said: Set<Diagnostic> = []
  private(set) var notes: [Diagnostic] = []
  /// A few words for each routine message.
  var topics: [String: String] = [:]

  func isSettled(_ leaf: Source) -> Bool { settled.contains(leaf.id) || pieces[leaf.id] != nil }

  /// A list or a mapping with content is carried only by a value that equals it.
  mutating func carry(_ source: Source, as value: JSONValue) {
    guard source.children.isEmpty || source.node.value == value else { return }
    settled.formUnion(source.leaves.map(\.id))
  }

  /// Settles `source` if it equals `ours`; `"1"` equals `1`, because flags have only texts.
  mutating func compare(_ source: Source, with ours: JSONValue) -> Bool {
    guard source.node.value == ours || source.node.text == (ours.string ?? ours.flow) else {
      return false
    }
    settled.formUnion(source.leaves.map(\.id))
    return true
  }

  /// From now on, `leaf` is settled only through its pieces.
  mutating func divide(_ leaf: Source, into piece: Source) {
    pieces[leaf.id, default: []].append(piece)
  }

  /// Gives the reason for the warnings about what stays open in `source`.
  mutating func explain(_ source: Source, _ why: String) { reasons[source.id] = why }

  mutating func note(
    _ source: Source,
    _ message: String,
    _ severity: Diagnostic.Severity,
    isOmission: Bool = false
  ) {
    if severity == .warning, source.children.isEmpty { settled.insert(source.id) }
    let text = Secrets.hiding((source.partName.map { "\($0): " } ?? "") + message)
    var note = Diagnostic(
      severity,
      at: source.position,
      keyPath: Secrets.hiding("\(source.path)"),
      text
    )
    note.isOmission = isOmission
    if said.insert(note).inserted { notes.append(note) }
  }

  /// Warns that the spec lacks what `source` says.
  mutating func omit(_ source: Source?, _ why: String, subject: String = "") {
    guard let source else { return }
    note(source, "\(subject)is not carried over: \(why)", .warning, isOmission: true)
  }

  /// Warns of the outermost values of a document in which nothing is settled.
  mutating func close(_ document: Source) {
    let usual: String = "the conversion knows no key of the spec for it"
    for (source, why) in unsettled(document, usual).parts {
      // A whole document has no key by which the warning could name it.
      let kind: String? = source.path.steps.isEmpty && why == usual ? source["kind"]?.text : nil
      let named: String? = kind.map { "the conversion does not use this \(Excerpt.quoted($0))" }
      omit(source, named ?? why)
    }
  }

  private func unsettled(_ source: Source, _ outer: String) -> (
    isWhole: Bool, parts: [(source: Source, why: String)]
  ) {
    let why = reasons[source.id] ?? outer
    if let pieces = pieces[source.id] {
      return (false, pieces.flatMap { unsettled($0, why).parts })
    }
    if source.node.isNull { return (true, []) }
    let inner = source.children.map { unsettled($0, why) }
    if inner.isEmpty { return isSettled(source) ? (false, []) : (true, [(source, why)]) }
    let parts = inner.flatMap { $0.parts }
    let isWhole = inner.allSatisfy { $0.isWhole } && parts.allSatisfy { $0.why == why }
    // A mapping with one key says less than that key.
    let isExact = parts.count == 1 && !source.members.isEmpty && reasons[source.id] == nil
    return (isWhole, isWhole && !isExact && !parts.isEmpty ? [(source, why)] : parts)
  }
}
