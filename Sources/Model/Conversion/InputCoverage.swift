// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Tracks how each leaf value of the input is handled: converted, equal to Kubewright's behavior,
/// or reported in a warning.
///
/// Only leaves are marked as handled, and any that remain at the end get a warning. An unknown key
/// is therefore never dropped silently. A null counts as a missing key.
struct InputCoverage {
  private var settled: Set<Source.ID> = []
  private var pieces: [Source.ID: [Source]] = [:]
  private var reasons: [Source.ID: String] = [:]
  private var said: Set<Diagnostic> = []
  private(set) var notes: [Diagnostic] = []
  /// A short label for each routine message.
  var topics: [String: String] = [:]

  func isSettled(_ leaf: Source) -> Bool { settled.contains(leaf.id) || pieces[leaf.id] != nil }

  /// Marks `source` as converted; a non-empty list or mapping counts only if `value` equals it.
  mutating func carry(_ source: Source, as value: JSONValue) {
    guard source.children.isEmpty || source.node.value == value else { return }
    settled.formUnion(source.leaves.map(\.id))
  }

  /// Marks `source` as handled if it equals `ours`; `"1"` equals `1`, because flag values are
  /// strings.
  mutating func compare(_ source: Source, with ours: JSONValue) -> Bool {
    guard source.node.value == ours || source.node.text == (ours.string ?? ours.flow) else {
      return false
    }
    settled.formUnion(source.leaves.map(\.id))
    return true
  }

  /// Splits `leaf`, so that it counts as handled only through its pieces.
  mutating func divide(_ leaf: Source, into piece: Source) {
    pieces[leaf.id, default: []].append(piece)
  }

  /// Records the reason for the warnings about unhandled values in `source`.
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

  /// Warns that `source` is omitted from the spec.
  mutating func omit(_ source: Source?, _ why: String, subject: String = "") {
    guard let source else { return }
    note(source, "\(subject)is not carried over: \(why)", .warning, isOmission: true)
  }

  /// Warns about the outermost values of a document that are entirely unhandled.
  mutating func close(_ document: Source) {
    let usual: String = "the spec has no known equivalent"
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
    // For a mapping with a single key, naming that key is more precise.
    let isExact = parts.count == 1 && !source.members.isEmpty && reasons[source.id] == nil
    return (isWhole, isWhole && !isExact && !parts.isEmpty ? [(source, why)] : parts)
  }
}
