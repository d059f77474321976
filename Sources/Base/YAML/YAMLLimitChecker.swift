// SPDX-License-Identifier: Apache-2.0

import CYaml
import Values

/// Checks a text against the limits, without keeping any of its values.
struct YAMLLimitChecker {
  /// The size of a node with its aliases expanded.
  private struct Size {
    var values = 0
    var bytes = 0
    var levels = 0
  }

  /// A list or mapping that is still being parsed.
  private struct Open {
    let anchor: String?
    /// `total` at its start.
    let before: Size
    /// The deepest nesting among its members.
    var levels = 0
  }

  /// The cached limits, because looking them up for each value is too slow.
  private let most = (
    levels: Limit.nesting.most, anchors: Limit.anchors.most,
    values: Limit.aliasedValues.most, bytes: Limit.aliasedBytes.most
  )
  private var total = Size()
  private var repeated = Size()
  private var open: [Open] = []
  private var anchors: [String: Size] = [:]

  /// - Throws: `YAMLError` if the text is not YAML, or exceeds a limit.
  static func check(_ text: YAMLText, values: Limit) throws(YAMLError) {
    let events = try YAMLEvents(text)
    var budget = Self()
    let mostValues = values.most
    while true {
      var event = try events.parse()
      defer { yaml_event_delete(&event) }
      if event.type.rawValue == YAML_STREAM_END_EVENT.rawValue { return }
      if let limit = budget.add(event) ?? (budget.total.values > mostValues ? values : nil) {
        throw YAMLError(exceeding: limit, at: text.position(event.start_mark))
      }
    }
  }

  /// Returns the limit that the event exceeds.
  private mutating func add(_ event: yaml_event_t) -> Limit? {
    let type = event.type.rawValue
    if type == YAML_SCALAR_EVENT.rawValue {
      let scalar = event.data.scalar
      total.values += 1
      total.bytes += scalar.length
      if let name = scalar.anchor {
        return note(Size(values: 1, bytes: scalar.length), as: String(cString: name))
      }
    } else if type == YAML_MAPPING_START_EVENT.rawValue {
      return begin(anchor: event.data.mapping_start.anchor)
    } else if type == YAML_SEQUENCE_START_EVENT.rawValue {
      return begin(anchor: event.data.sequence_start.anchor)
    } else if type == YAML_MAPPING_END_EVENT.rawValue || type == YAML_SEQUENCE_END_EVENT.rawValue {
      return end()
    } else if type == YAML_ALIAS_EVENT.rawValue {
      // The reader reports an alias without an anchor.
      return add(alias: anchors[String(cString: event.data.alias.anchor)] ?? Size(values: 1))
    } else if type == YAML_DOCUMENT_START_EVENT.rawValue {
      anchors = [:]
    }
    return nil
  }

  private mutating func begin(anchor: UnsafeMutablePointer<yaml_char_t>?) -> Limit? {
    open.append(Open(anchor: anchor.map { String(cString: $0) }, before: total))
    total.values += 1
    return open.count > most.levels ? .nesting : nil
  }

  private mutating func end() -> Limit? {
    guard let part = open.popLast() else { return nil }
    let size = Size(
      values: total.values - part.before.values,
      bytes: total.bytes - part.before.bytes,
      levels: part.levels + 1
    )
    contain(size)
    return part.anchor.flatMap { note(size, as: $0) }
  }

  private mutating func add(alias size: Size) -> Limit? {
    total.values += size.values
    total.bytes += size.bytes
    repeated.values += size.values
    repeated.bytes += size.bytes
    contain(size)
    if open.count + size.levels > most.levels { return .nesting }
    if repeated.values > most.values { return .aliasedValues }
    return repeated.bytes > most.bytes ? .aliasedBytes : nil
  }

  private mutating func contain(_ size: Size) {
    let last = open.count - 1
    if last >= 0, open[last].levels < size.levels { open[last].levels = size.levels }
  }

  private mutating func note(_ size: Size, as anchor: String) -> Limit? {
    anchors[anchor] = size
    return anchors.count > most.anchors ? .anchors : nil
  }
}
