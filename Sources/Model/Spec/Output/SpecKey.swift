// SPDX-License-Identifier: Apache-2.0

/// A key of cluster.yaml, described in plain text.
package struct SpecKey: Sendable {
  package var name: String = ""
  package var path: String = ""
  package var type: String = ""
  /// The behavior if the key is omitted; nil if the key is required.
  package var ifLeftOut: String?
  package var meaning: String = ""
  package var change: String = ""
  /// The allowed words, each with its meaning.
  package var choices: [String] = []
  package var keys: [SpecKey] = []

  /// The whole file.
  package static let file: SpecKey = SpecKey(keys: ClusterModel.shapes.map { SpecKey($0, in: "") })
}

extension SpecKey {
  private init(_ field: FieldShape, in parent: String) {
    let path: String = parent + field.key
    self.init(
      name: field.key,
      path: path,
      type: Self.plain(KeyDescription.value(of: field.shape, at: path)),
      meaning: Self.plain(field.doc),
      change: Self.plain(Self.sentence(of: field.change))
    )
    switch field.presence {
    case .required: break
    case .group: ifLeftOut = "the defaults of its keys"
    case .defaulted, .optional: ifLeftOut = Self.plain(KeyDescription.presence(of: field))
    }
    for (words, _) in KeyDescription.choices(in: field.shape, key: field.key) {
      choices += words.map { "`\($0.word)`: \(Self.plain($0.doc))" }
    }
    switch field.shape {
    case .record(let fields), .oneOrList(.record(let fields)):
      keys = fields.map { SpecKey($0, in: "\(path).") }
    case .list(.record(let fields), _): keys = fields.map { SpecKey($0, in: "\(path)[].") }
    case .hostKeys(let fields), .map(_, .hostKeys(let fields)):
      keys = fields.map {
        SpecKey($0, in: $0.key == MaintenanceModel.joinKey ? "\(path).NAME." : "spec.hosts[].")
      }
    default: break
    }
  }

  private static func sentence(of change: KeyChangeEffect) -> String {
    switch change {
    case .applied: "`kubewright up` applies it."
    case .nextRun: "The next command uses it."
    case .deferred(let how, .every): "It takes effect later. \(how)"
    case .deferred(let how, _): "`kubewright up` applies it, with this exception: \(how)"
    case .refused(let wayOut): "`plan` and `up` refuse it. \(wayOut)"
    case .limited(let edits, let otherwise):
      "\(sentence(of: otherwise)) As an exception, `plan` and `up` refuse this: \(edits)"
    case .ofKeys: ""
    }
  }

  /// Removes Markdown's links and emphasis.
  private static func plain(_ markdown: String) -> String {
    let text: String = markdown.replacing("**", with: "")
    guard text.contains("](") else { return text }
    return text.replacing(/\[([^\[\]]+)\]\([^)]+\)/) { $0.output.1 }
  }
}
