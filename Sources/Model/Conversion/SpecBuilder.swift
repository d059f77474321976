// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Builds the keys below `spec` from individual values, and traces errors back to those values.
struct SpecBuilder {
  /// A value that changes in place, because a `JSONValue` would be copied for each change.
  private final class Part {
    /// The value as it was set, until something inside it changes.
    private var whole: JSONValue?
    private var keys: [String] = []
    private var members: [String: Part] = [:]
    private var items: [Part] = []

    init(_ whole: JSONValue? = nil) { self.whole = whole }

    var value: JSONValue {
      if let whole { return whole }
      guard items.isEmpty else { return .array(items.map(\.value)) }
      return .object(members.mapValues(\.value), order: keys)
    }

    /// Sets the value; an empty mapping leaves the existing value unchanged.
    func set(_ value: JSONValue) {
      if value != [:] {
        whole = value
        keys = []
        members = [:]
        items = []
      }
    }

    /// Returns a member or an item, and adds it if necessary.
    func inner(_ step: SpecPath.Step) -> Part {
      if let whole {
        keys = whole.entries.map(\.key)
        members = whole.object.mapValues { Part($0) }
        items = whole.array.map { Part($0) }
      }
      whole = nil
      switch step {
      case .key(let key):
        items = []
        if let known = members[key] { return known }
        let new = Part()
        keys.append(key)
        members[key] = new
        return new
      case .index(let index):
        keys = []
        members = [:]
        if index >= items.count { items.append(Part()) }
        return items[min(index, items.count - 1)]
      }
    }
  }

  private let root = Part()
  /// The index of each item of a list, by its JSON.
  private var lists: [SpecPath: [[UInt8]: Int]] = [:]
  /// The spec path of each value.
  private var places: [SpecPath] = []

  var spec: JSONValue { root.value }

  /// Sets a value, or appends an item unless its list already contains it.
  mutating func put(_ value: JSONValue, at path: SpecPath, isItem: Bool) {
    var place: SpecPath = path
    if isItem {
      let json: [UInt8] = value.encoded
      let index: Int = lists[path]?[json] ?? lists[path]?.count ?? 0
      lists[path, default: [:]][json] = index
      place = path[index]
    }
    place.steps.reduce(root) { $0.inner($1) }.set(value)
    places.append(place)
  }

  /// Returns for each key the indexes of the values that cause its error.
  ///
  /// These are the values inside a rejected field or add-on, or else the innermost values that
  /// contain the key.
  func causes(of keys: [String]) -> [[Int]] {
    guard !keys.isEmpty else { return [] }
    var exact: [String: [Int]] = [:]
    var inside: [String: [Int]] = [:]
    for (number, place) in places.enumerated() {
      let text: String = "spec.\(place)"
      exact[text, default: []].append(number)
      for outer in Self.outwards(from: text) { inside[outer, default: []].append(number) }
    }
    return keys.map { key -> [Int] in
      let goesWhole: Bool = [".config.", ".config[", "spec.addons."].contains { key.contains($0) }
      if goesWhole, let found = inside[key] { return found }
      return Self.outwards(from: key).compactMap { exact[$0] }.first ?? []
    }
  }

  /// Returns a path and its ancestors, innermost first.
  private static func outwards(from path: String) -> [String] {
    let marks: [UInt8] = Array(".[".utf8)
    let ends: [String.Index] = path.utf8.indices.filter { marks.contains(path.utf8[$0]) }
    return [path] + ends.reversed().map { String(path[..<$0]) }
  }
}
