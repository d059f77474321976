// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Writes a spec as a commented file: a description above each key, and unset keys as `#key:
/// value`.
struct ExampleWriter {
  /// Keys that are written even with their default value, because users should check them.
  private static let shown: Set<String> = ["extraSANs", "podCIDR", "serviceCIDR", "authorityHours"]
  private static let width = 96

  private var lines: [String] = []
  private var isExplained: Bool
  /// Keys that have no effect on this cluster, or that would name its hosts again.
  private let hidden: Set<SpecPath>

  private init(isExplained: Bool, hidden: Set<SpecPath> = []) {
    self.isExplained = isExplained
    self.hidden = hidden
  }

  /// The file with all its comments.
  static func text(of spec: ClusterSpec, introduction: String) -> String {
    var writer = Self(
      isExplained: true,
      hidden: Set(withoutEffect(on: spec) + [HostsFrom.path, SpecPath(BaseSpecs.key)])
    )
    writer.comment(introduction, indent: "")
    writer.comment(
      "A line that begins with '#' and no space shows another key with its default or an "
        + "example: remove the '#' to set it. 'kubewright validate' checks this file.",
      indent: ""
    )
    writer.lines.append("")
    return writer.finish(ClusterModel.codec.write(spec))
  }

  private static func withoutEffect(on spec: ClusterSpec) -> [SpecPath] {
    // The endpoint and the virtual IP are mutually exclusive.
    let other = spec.controlPlane.endpoint == nil ? NetworkRules.endpoint : AccessRules.virtualIP
    guard spec.isEKS else { return [ControlPlaneRules.eks, other] }
    return [NetworkRules.endpoint, SpecPath.host(0)["nodeInterface"], MaintenanceRules.maintenance]
      + ControlPlaneRules.ownKeys + [
        OffsiteModel.path, SpecPath("spec", "kubernetes", "providerID"),
      ]
      + (spec.isHybrid ? ControlPlaneRules.instanceKeys : [ControlPlaneRules.eks["hybrid"]])
  }

  static func plainText(of spec: JSONValue) -> String {
    var writer = Self(isExplained: false)
    return writer.finish(spec)
  }

  private mutating func finish(_ spec: JSONValue) -> String {
    write(ClusterModel.shapes, spec, SpecPath(), indent: "")
    return lines.joined(separator: "\n") + "\n"
  }

  private mutating func write(
    _ fields: [FieldShape],
    _ value: JSONValue,
    _ path: SpecPath,
    indent: String
  ) {
    for field in fields where !hidden.contains(path[field.key]) {
      let own = value[field.key]
      if let own, isWorthWriting(field, own) {
        if isExplained { comment(field.doc, indent: indent) }
        write(field, own, path[field.key], indent: indent)
      } else if isExplained {
        comment(field.doc, indent: indent)
        lines.append("\(indent)#\(field.key): \(Self.sample(of: field).flow)")
      }
    }
  }

  private mutating func write(
    _ field: FieldShape,
    _ value: JSONValue,
    _ path: SpecPath,
    indent: String
  ) {
    switch (field.shape, value) {
    case (.record(let fields), _), (.hostKeys(let fields), _),
      (.oneOrList(.record(let fields)), .object):
      lines.append("\(indent)\(field.key):")
      write(fields, value, path, indent: indent + "  ")
    case (.list(.record(let fields), _), .array(let items)),
      (.oneOrList(.record(let fields)), .array(let items)):
      lines.append("\(indent)\(field.key):")
      for (index, item) in items.enumerated() {
        let wasExplained = isExplained
        // Only the first item has comments.
        isExplained = isExplained && index == 0
        let first = lines.count
        write(fields, item, path[index], indent: indent + "    ")
        isExplained = wasExplained
        markItem(from: first, indent: indent + "  ")
      }
    default:
      lines.append("\(indent)\(field.key): \(value.flow)")
    }
  }

  /// Adds the dash of a list item to its first key, and aligns the comments above with it.
  private mutating func markItem(from first: Int, indent: String) {
    for index in lines.indices[first...] {
      let line = lines[index].dropFirst(indent.count + 2)
      guard line.hasPrefix("#") else {
        lines[index] = "\(indent)- \(line)"
        return
      }
      lines[index] = indent + line
    }
  }

  private mutating func comment(_ text: String, indent: String) {
    var line = indent + "#"
    for word in text.split(separator: " ") {
      if line.count + word.count + 1 > Self.width {
        lines.append(line)
        line = indent + "#"
      }
      line += " " + word
    }
    lines.append(line)
  }

  /// Whether the value of a key, or of a key inside it, differs from its default.
  private func isWorthWriting(_ field: FieldShape, _ value: JSONValue) -> Bool {
    switch (field.presence, field.shape) {
    case (.defaulted(let usual), _):
      value != usual || isExplained && Self.shown.contains(field.key)
    case (.group, .record(let fields)):
      fields.contains { field in value[field.key].map { isWorthWriting(field, $0) } ?? false }
    default: true
    }
  }

  /// Returns the value to show for an unset key: its default, or else an example.
  private static func sample(of field: FieldShape) -> JSONValue {
    switch (field.presence, field.shape) {
    case (.defaulted([]), _), (.defaulted([:]), _): return field.shape.example
    case (.defaulted(let usual), _): return usual
    case (.group, .record(let fields)):
      // One line has no room for nested groups.
      let usual = fields.filter { field in
        switch field.presence {
        case .optional, .group: false
        case .required, .defaulted: true
        }
      }
      // `maintenance.service` is valid only together with keys of the hosts.
      var entries = (usual.isEmpty ? fields : usual).filter { $0.key != "service" }
        .map { (key: $0.key, value: sample(of: $0)) }
      while entries.count > 1, JSONValue.ordered(entries).flow.count > width {
        entries.removeLast()
      }
      return .ordered(entries)
    default: return field.shape.example
    }
  }
}

extension ClusterSpec {
  /// The shortest cluster.yaml for this spec.
  package var text: String { ExampleWriter.plainText(of: ClusterModel.codec.write(self)) }

  /// Like `text`, with the SSH key and jump host that all hosts share in `hostDefaults`, so that
  /// new hosts inherit them.
  package var textWithCommonLogin: String {
    let keys: [(String, WritableKeyPath<SSHSpec, String?>)] = [
      ("identityFile", \.identityFile), ("jump", \.jump),
    ]
    var spec: ClusterSpec = self
    var common: [String: JSONValue] = [:]
    for (name, key) in keys {
      guard let value = hosts.first?.ssh?[keyPath: key],
        hosts.allSatisfy({ $0.ssh?[keyPath: key] == value })
      else { continue }
      common[name] = .string(value)
      for index in hosts.indices { spec.hosts[index].ssh?[keyPath: key] = nil }
    }
    guard !common.isEmpty else { return text }
    let defaults: JSONValue = ["spec": ["hostDefaults": ["ssh": .object(common)]]]
    return ExampleWriter.plainText(of: ClusterModel.codec.write(spec).merging(defaults))
  }
}
