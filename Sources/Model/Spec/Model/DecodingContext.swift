// SPDX-License-Identifier: Apache-2.0

package import Values

/// The state and diagnostics of one decoding pass over a file.
package struct DecodingContext {
  package private(set) var diagnostics: [Diagnostic] = []
  private(set) var places: [SpecPath: SourcePosition]
  private var broken: Set<SpecPath> = []
  /// Values that rules cannot validate until the hosts' addresses are known.
  var postponed: Set<SpecPath> = []
  /// The keys that define the values that hosts inherit.
  private(set) var origins: [SpecPath: Origin] = [:]
  /// The directory of each file of a spec with bases, relative to the extending spec.
  var directories: [String: String] = [:]
  var hasBases: Bool { !directories.isEmpty }
  /// The group of each host that has one, by the index of the host.
  var groups: [Int: String] = [:]
  /// The groups that have `join`, without their templates.
  var openGroups: [OpenGroup] = []
  /// An error in a value that many hosts inherit is reported once.
  private var said: Set<Diagnostic> = []
  /// How often something was reported, with repeats.
  private var reports: Int = 0
  /// The collections that hosts inherit whole, by where they are written, and their first heirs.
  private var inherited: [SpecPath: (heir: SpecPath, value: any Sendable)] = [:]
  /// For each further heir, the first one, which has the positions of the items.
  private var twins: [SpecPath: SpecPath] = [:]

  package init(start: SourcePosition) {
    places = [SpecPath(): start]
  }

  package var hasErrors: Bool { diagnostics.contains { $0.severity == .error } }

  /// Records the position of the value at `path`.
  mutating func note(_ path: SpecPath, at position: SourcePosition) {
    places[path] = position
  }

  /// Records which key in the file supplies the value of `path`.
  mutating func note(_ path: SpecPath, from origin: Origin) {
    origins[path] = origin
  }

  /// Decodes a collection, unless an earlier host has inherited the same one without a complaint.
  mutating func once<Value: Sendable>(_ path: SpecPath, _ decode: (inout Self) -> Value?) -> Value?
  {
    let source: Origin = origin(path)
    guard source.host != nil, source.path != path else { return decode(&self) }
    if let known = inherited[source.path], let value = known.value as? Value {
      if known.heir != path { twins[path] = known.heir }
      return value
    }
    let before: Int = reports
    let value: Value? = decode(&self)
    if let value, reports == before, isSound(path) { inherited[source.path] = (path, value) }
    return value
  }

  /// Whether an earlier host has inherited the same collection, which rules need to check only once.
  func isRepeated(_ path: SpecPath) -> Bool { twins[path] != nil }

  private func position(of path: SpecPath) -> SourcePosition? {
    if let own = places[path] { return own }
    var outer: SpecPath? = twins.isEmpty ? nil : path.parent
    while let current = outer {
      if let first = twins[current] {
        return places[SpecPath(steps: first.steps + path.steps.dropFirst(current.steps.count))]
      }
      outer = current.parent
    }
    return nil
  }

  /// Whether the key is set directly at this path, rather than in `hostDefaults` or a group.
  func isOwn(_ path: SpecPath) -> Bool { isWritten(path) && origin(path).path == path }

  private func origin(_ path: SpecPath) -> Origin {
    if let found = origins[path] { return found }
    guard !origins.isEmpty, let parent = path.parent, let step = path.steps.last else {
      return Origin(path: path, host: nil)
    }
    let outer = origin(parent)
    return Origin(path: SpecPath(steps: outer.path.steps + [step]), host: outer.host)
  }

  /// The position of the value at `path`, or its parent's if the value is omitted.
  func place(_ path: SpecPath) -> SourcePosition? {
    var path: SpecPath? = path
    while let current = path {
      if let position = position(of: current) { return position }
      path = current.parent
    }
    return nil
  }

  /// Whether the file has the key.
  func isWritten(_ path: SpecPath) -> Bool { position(of: path) != nil }

  /// Whether the value at `path` can be checked further: neither it nor a parent has an error.
  func isSound(_ path: SpecPath) -> Bool {
    var path: SpecPath? = path
    while let current = path {
      if broken.contains(current) || postponed.contains(current) { return false }
      path = current.parent
    }
    return true
  }

  /// Excludes the value at `path` from further validation, because its error was reported
  /// elsewhere.
  mutating func markBroken(_ path: SpecPath) {
    broken.insert(path)
  }

  /// Reports the value at `path` as invalid, and excludes it from further validation.
  mutating func reject(
    _ path: SpecPath,
    at position: SourcePosition? = nil,
    _ message: String,
    allowed: [String] = [],
    suggestion: String? = nil
  ) {
    broken.insert(path)
    error(path, at: position, message, allowed: allowed, suggestion: suggestion)
  }

  /// Adds a diagnostic of another pass over the same file.
  package mutating func add(_ diagnostic: Diagnostic) { diagnostics.append(diagnostic) }

  /// Warns that the value at `path` is valid but probably unintended.
  mutating func warning(_ path: SpecPath, _ message: String) {
    error(path, message, severity: .warning)
  }

  /// Reports that the value at `path` is valid on its own but conflicts with other values.
  package mutating func error(
    _ path: SpecPath,
    at position: SourcePosition? = nil,
    _ message: String,
    allowed: [String] = [],
    suggestion: String? = nil,
    severity: Diagnostic.Severity = .error
  ) {
    reports += 1
    guard let position = position ?? place(path) else { return }
    let origin = origin(path)
    var diagnostic = Diagnostic(severity, at: position, keyPath: origin.path.description, message)
    guard said.insert(diagnostic).inserted else { return }
    if origin.path != path, let host = origin.host {
      diagnostic.message += " (\(host) inherits it)"
    }
    diagnostic.allowed = allowed
    diagnostic.suggestion = suggestion
    diagnostics.append(diagnostic)
  }
}

/// The key in the spec that sets one of a host's values.
struct Origin {
  let path: SpecPath
  /// The host's name; nil while a group is checked by itself.
  let host: String?
}
