// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// A spec under construction that tracks the source of each value.
struct SpecDraft {
  /// How to handle a value that fails spec validation.
  enum Refused {
    case leftOut
    /// Dropping it would change the cluster, so the user must correct it.
    case kept
  }

  private struct Assignment {
    let path: SpecPath
    let value: JSONValue
    let isItem: Bool
    let sources: [Source]
    let refused: Refused
  }

  static let hosts = SpecPath("hosts")
  static let controlPlane = SpecPath("controlPlane")
  static let network = SpecPath("network")
  static let controlPlaneTaint: JSONValue = "node-role.kubernetes.io/control-plane:NoSchedule"
  static let oneValue = "the spec has one value for all nodes"
  static let mirrorAdvice = "name mirrors in spec.registries and spec.artifacts.sources"

  /// The assignments in spec order; all assignments in one slot set the same path to the same
  /// value.
  private var slots: [[Assignment]] = []
  private var slotsOfPaths: [SpecPath: [Int]] = [:]
  /// Tracks which input settings are handled; converters use the draft's methods instead of this
  /// property.
  var sourceSettings = InputCoverage()
  /// The texts of new private files beside the spec, by name.
  private(set) var files: [String: String] = [:]
  /// The names of the `files` that contain no user data, and so are not private.
  var publicFiles: Set<String> = []
  var namedHostFiles: [NamedHostFile] = []

  // MARK: Carried over

  /// Sets the value at `path`, which begins below `spec`; `sources` are the input values that it
  /// derives from.
  ///
  /// It replaces an earlier value, whose sources get a warning if the two differ.
  mutating func set(
    _ path: SpecPath,
    _ value: JSONValue,
    from sources: [Source?],
    _ refused: Refused = .leftOut
  ) {
    let sources = sources.compactMap { $0 }
    assign(Assignment(path: path, value: value, isItem: false, sources: sources, refused: refused))
  }

  mutating func set(
    _ path: SpecPath,
    _ value: JSONValue,
    from source: Source? = nil,
    _ refused: Refused = .leftOut
  ) {
    set(path, value, from: [source], refused)
  }

  /// Copies a string verbatim, if it is present.
  mutating func copy(_ source: Source?, to path: SpecPath, _ refused: Refused = .leftOut) {
    if let text = source?.text { set(path, .string(text), from: source, refused) }
  }

  /// Sets a Go duration, such as `8760h0m0s`, as a number of units of `unit` seconds.
  mutating func set(_ path: SpecPath, duration source: Source?, unit: Int) {
    leaveOut(source, "spec.\(path) needs a whole number")
    guard let seconds = source?.text.flatMap(GoSyntax.seconds), seconds >= 0,
      let count = Int(exactly: seconds / Double(unit))
    else { return }
    set(path, .integer(count), from: source)
  }

  /// Returns a number or a Boolean without quotes, if that does not change its text.
  static func scalar(_ text: String) -> JSONValue {
    if let number = Int32(text), "\(number)" == text { return .integer(Int(number)) }
    return Bool(text).map(JSONValue.bool) ?? .string(text)
  }

  /// Adds an item to a list, unless the list has it.
  mutating func add(
    _ path: SpecPath,
    _ value: JSONValue,
    from sources: [Source?],
    _ refused: Refused = .leftOut
  ) {
    let sources = sources.compactMap { $0 }
    assign(Assignment(path: path, value: value, isItem: true, sources: sources, refused: refused))
  }

  mutating func add(
    _ path: SpecPath,
    _ value: JSONValue,
    from source: Source? = nil,
    _ refused: Refused = .leftOut
  ) {
    add(path, value, from: [source], refused)
  }

  /// Adds a private file beside the spec, and returns its name for `set`; the result may differ
  /// from `name`.
  mutating func file(_ name: String, _ text: String) -> JSONValue {
    let safe = name.split(separator: ".").map { Conversion.label(String($0)) }.joined(
      separator: "."
    )
    var free = safe.isEmpty ? "unnamed" : safe
    var number = 1
    while let other = files[free], other != text {
      number += 1
      free = "\(number)-\(safe)"
    }
    files[free] = text
    return .string(free)
  }

  func has(_ path: SpecPath) -> Bool { value(at: path) != nil }

  /// Returns the value that was last set at, or added to, exactly this path.
  func value(at path: SpecPath) -> JSONValue? {
    slotsOfPaths[path]?.last.flatMap { slots[$0].last?.value }
  }

  /// The path of the first unused entry of `charts`.
  var nextChart: SpecPath {
    var index: Int = 0
    while has(SpecPath("charts")[index]["name"]) { index += 1 }
    return SpecPath("charts")[index]
  }

  /// Whether the value at this path comes from the input files.
  func hasSource(_ path: SpecPath) -> Bool {
    (slotsOfPaths[path] ?? []).contains { slots[$0].contains { !$0.sources.isEmpty } }
  }

  private mutating func assign(_ new: Assignment) {
    for source in new.sources { sourceSettings.carry(source, as: new.value) }
    guard !Secrets.isSecret(new.value, at: new.path) else {
      return drop(new, "it holds a secret, which does not belong in spec.\(new.path)")
    }
    let text: String = new.value.string.flatMap { files[$0] } ?? new.value.flow
    for warning in ToolPaths.warnings(in: text) { warn(new.sources.first, warning) }
    guard !new.isItem, let own = slotsOfPaths[new.path], let first = own.first else {
      slotsOfPaths[new.path, default: []].append(slots.count)
      return slots.append([new])
    }
    let winner: String = new.sources.first.map { ", from \($0.position)" } ?? ""
    for slot in own where slots[slot].first?.value != new.value {
      for old in slots[slot] { drop(old, "spec.\(new.path) has another value\(winner)") }
      slots[slot] = []
    }
    slots[first].append(new)
    slotsOfPaths[new.path] = own.filter { !slots[$0].isEmpty }
  }

  /// Removes the matching values, and warns about their sources.
  mutating func withdraw(_ why: String, where isWrong: (SpecPath, JSONValue) -> Bool) {
    var wrong: Set<Int> = []
    for (index, old) in slots.joined().enumerated() where isWrong(old.path, old.value) {
      drop(old, why)
      wrong.insert(index)
    }
    remove(wrong)
  }

  /// Removes the assignments with these indexes, counted across all slots.
  private mutating func remove(_ numbers: Set<Int>) {
    guard !numbers.isEmpty else { return }
    var number: Int = -1
    slotsOfPaths = [:]
    for index in slots.indices {
      slots[index] = slots[index].filter { _ in
        number += 1
        return !numbers.contains(number)
      }
      if let path = slots[index].first?.path { slotsOfPaths[path, default: []].append(index) }
    }
  }

  private mutating func drop(_ assignment: Assignment, _ why: String) {
    for source in assignment.sources { sourceSettings.omit(source, why) }
  }

  // MARK: Equal to our behaviour

  /// Marks a value as handled if it matches Kubewright's own behavior.
  @discardableResult
  mutating func same(_ source: Source?, as ours: JSONValue...) -> Bool {
    guard let source else { return false }
    for value in ours where sourceSettings.compare(source, with: value) { return true }
    return false
  }

  /// Like `same`, for each key of `ours`, and of the mappings in it.
  mutating func same(_ source: Source?, keys ours: JSONValue) {
    for (key, value) in ours.entries {
      if value.entries.isEmpty {
        same(source?[key], as: value)
      } else {
        same(source?[key], keys: value)
      }
    }
  }

  /// Marks the empty strings, lists and mappings in `source` as handled, for tools that treat them
  /// as unset.
  mutating func emptyIsUnset(in source: Source?) {
    for leaf in source?.leaves ?? [] { same(leaf, as: "", [], [:]) }
  }

  // MARK: Reported in a warning

  /// Records why the leaf values of `source` are omitted, unless an earlier or later call handles
  /// them.
  mutating func leaveOut(_ source: Source?, _ why: String) {
    if let source { sourceSettings.explain(source, why) }
  }

  static let ownWay: String = "Kubewright manages this itself"

  /// Leaves out keys that only the tool itself needs, such as its tokens.
  mutating func skip(_ source: Source?, _ keys: String...) {
    for key in keys { leaveOut(source?[key], Self.ownWay) }
  }

  /// Warns unconditionally, and marks a leaf value as handled, but not the contents of a list or
  /// mapping.
  mutating func warn(_ source: Source?, _ message: String) {
    if let source { sourceSettings.note(source, message, .warning) }
  }

  /// Adds an informational note without marking any value as handled.
  mutating func remark(_ source: Source?, _ message: String) {
    if let source { sourceSettings.note(source, message, .note) }
  }

  /// Like `remark`, for a note that applies to most files of a tool: the terminal shows only
  /// `topic`.
  mutating func remark(_ source: Source?, routine topic: String, _ message: String) {
    remark(source, message)
    sourceSettings.topics[message] = topic
  }

  // MARK: The spec

  /// Returns the keys below `spec`, without the values that fail validation.
  ///
  /// `check` returns the errors of such keys. `root` gets the warnings for a tool's own defaults.
  mutating func spec(root: Source, check: (JSONValue) -> [Diagnostic]) -> JSONValue {
    while true {
      let assignments: [Assignment] = Array(slots.joined())
      var assembly = SpecBuilder()
      for next in assignments { assembly.put(next.value, at: next.path, isItem: next.isItem) }
      let spec: JSONValue = assembly.spec
      let errors: [Diagnostic] = check(spec)
      var refused: Set<Int> = []
      for (error, causes) in zip(errors, assembly.causes(of: errors.map(\.keyPath))) {
        let meant = error.suggestion.map { "; did you mean '\($0)'?" } ?? ""
        let why = "\(error.keyPath): \(error.message)\(meant)"
        for index in causes {
          let assignment = assignments[index]
          guard assignment.refused == .leftOut, refused.insert(index).inserted else { continue }
          drop(assignment, why)
          if assignment.sources.isEmpty { warn(root, "a default of the tool is lost: \(why)") }
        }
      }
      guard !refused.isEmpty else { return spec }
      remove(refused)
    }
  }
}
