// SPDX-License-Identifier: Apache-2.0

import Essentials
import Manifests
import Values

/// Preserves the passwords, keys and certificates that a chart regenerates each time it is
/// rendered.
///
/// The chart is rendered twice, and a value that differs between the two is considered generated.
/// The cluster's existing value is then kept.
struct GeneratedValues {
  /// An object in both renderings, and in the cluster.
  struct Versions: Sendable {
    var first: APIObject
    var second: JSONValue
    var live: JSONValue?
  }

  /// A generated text in both renderings and in the cluster.
  private struct Text {
    let first: String
    let second: String
    let live: String?
  }

  /// Maps each generated string of the first rendering to the value to use instead.
  private var kept: [String: String] = [:]
  /// The generated strings that are not composed of shorter ones, each also in base64.
  private var sources: [(first: String, second: String, kept: String)] = []

  /// Returns the objects of the first rendering, with generated values replaced by the cluster's.
  ///
  /// With `restartsPods`, pod template annotations get new values instead, which restarts the pods.
  /// These annotations are checksums of other objects, whose non-generated parts may have changed.
  static func keep(in objects: [Versions], restartsPods: Bool) -> [APIObject] {
    var texts: [Text] = []
    for object in objects {
      _ = merge(object, restartsPods) { text in
        texts.append(text)
        return text.first
      }
    }
    var values = Self()
    // Handle short strings first, so that a password is known before a URL that contains it. At
    // equal length, a string with a live value goes before its copy in a new object.
    func rank(_ text: Text) -> (Int, Int) { (text.first.utf8.count, text.live == nil ? 1 : 0) }
    for text in texts.sorted(by: { rank($0) < rank($1) }) { values.add(text) }
    var result = objects.map { versions in
      var object = versions.first
      object.content = merge(versions, restartsPods) { values.kept[$0.first] ?? $0.first }
      object.generated = values.sources.map { Sensitive($0.kept) }
      return object
    }
    // Also collect passwords from Secrets for redaction: one that the chart reads with `lookup` is
    // the same in both renderings, so it is not detected as generated.
    let passwords = result.filter(\.isSecret).flatMap { secret in
      let data = (secret.content["data"]?.object ?? [:]).compactMapValues {
        $0.string?.base64Decoded.map(JSONValue.string)
      }
      return JSONValue.object(data).passwords + (secret.content["stringData"]?.passwords ?? [])
    }
    for index in result.indices { result[index].passwords += passwords }
    return result
  }

  private mutating func add(_ text: Text) {
    guard kept[text.first] == nil else { return }
    var first = text.first
    var second = text.second
    for source in sources.reversed() where !source.first.isEmpty && !source.second.isEmpty {
      first.replace(source.first, with: source.kept)
      second.replace(source.second, with: source.kept)
    }
    // If the renderings match once known generated values are substituted, the rest of the string
    // is fixed text, so use the chart's version of it instead of the cluster's.
    guard first != second else {
      kept[text.first] = first
      return
    }
    let value = text.live ?? first
    kept[text.first] = value
    sources.append((text.first, text.second, value))
    sources.append((text.first.base64, text.second.base64, value.base64))
  }

  /// Returns the first rendering, with the result of `choose` for each generated text.
  private static func merge(_ object: Versions, _ restartsPods: Bool, _ choose: (Text) -> String)
    -> JSONValue
  {
    func merge(_ first: JSONValue, _ second: JSONValue, _ live: JSONValue?, _ path: [String])
      -> JSONValue
    {
      guard first != second else { return first }
      switch (first, second) {
      case (.object, .object) where Set(first.object.keys) == Set(second.object.keys):
        let isNew =
          restartsPods && !object.hasRestarted
          && path.suffix(3) == ["template", "metadata", "annotations"]
        var members = first.object
        for (key, value) in first.object {
          members[key] = merge(value, second[key] ?? .null, isNew ? nil : live?[key], path + [key])
        }
        return .object(members)
      case (.array(let items), .array(let others)) where items.count == others.count:
        return .array(
          items.indices.map { index in
            merge(items[index], others[index], live?.item(like: items[index], at: index), path)
          }
        )
      case (.string(let one), .string(let other)):
        guard object.first.kind == "Secret", path.first == "data" else {
          return .string(choose(Text(first: one, second: other, live: live?.string)))
        }
        // Data that does not decode to UTF-8 is compared in its base64 form.
        let texts = [one, other, live?.string ?? ""].compactMap(\.base64Decoded)
        guard texts.count == 3 else {
          return .string(choose(Text(first: one, second: other, live: live?.string)))
        }
        let text = Text(first: texts[0], second: texts[1], live: live == nil ? nil : texts[2])
        return .string(choose(text).base64)
      default: return live ?? first
      }
    }
    return merge(object.first.content, object.second, object.live, [])
  }
}

extension GeneratedValues.Versions {
  /// The annotation with the digest of the chart and values for which a workload's pods were last
  /// restarted.
  private static let restartKey = "kubewright/release-checksum"

  /// Whether an interrupted run has already restarted this workload's pods for this release.
  fileprivate var hasRestarted: Bool {
    let mark = live.map(ObjectView.init)?.annotation(Self.restartKey)
    return mark != nil && mark == first.view.annotation(Self.restartKey)
  }

  /// Adds the annotations that later runs need; `due` is the release's digest if this run installs
  /// or upgrades it.
  func marked(for due: Digest?) -> Self {
    func checksums(_ object: JSONValue) -> JSONValue? {
      object["spec"]?["template"]?["metadata"]?["annotations"]
    }
    var marks: [String: String] = [:]
    for key in [Self.restartKey, APIObject.generatedKey] {
      marks[key] = live.map(ObjectView.init)?.annotation(key)
    }
    if let due, checksums(first.content) != checksums(second) { marks[Self.restartKey] = due.hex }
    if first.isSecret, live == nil, first.content != second {
      marks[APIObject.generatedKey] = "true"
    }
    guard !marks.isEmpty else { return self }
    let other = APIObject(second, reason: "").annotated(marks).content
    return Self(first: first.annotated(marks), second: other, live: live)
  }
}

extension JSONValue {
  /// Returns the item of this list that corresponds to `other`: by name, by flag, or else by
  /// position.
  fileprivate func item(like other: JSONValue, at index: Int) -> JSONValue? {
    if let name = other["name"] { return array.first { $0["name"] == name } }
    if let flag = other.string?.prefixMatch(of: /-[\w.-]+=/)?.output {
      return array.first { $0.string?.hasPrefix(flag) == true }
    }
    return self[index]
  }
}

extension String {
  var base64: String { Data(utf8).base64EncodedString() }

  fileprivate var base64Decoded: String? {
    Data(base64Encoded: self).flatMap { String(validating: $0, as: UTF8.self) }
  }
}
