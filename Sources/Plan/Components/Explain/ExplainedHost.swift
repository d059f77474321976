// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec
import Values

/// Finds and describes the resources of one host.
struct ExplainedHost {
  let context: HostContext
  let resources: [StagedResource]

  // MARK: Paths

  func path(_ path: String) -> [String] {
    let named = resources.filter { $0.resource.id.name == path }
    guard let first = named.first else { return directory(of: path) }
    var lines = named.flatMap { describe($0.resource, stage: $0.stage) }
    if case .link(let link) = first.resource {
      lines += resources.filter { $0.resource.id.name == link.target }
        .flatMap { describe($0.resource, stage: $0.stage) }
    }
    return lines
  }

  /// Returns lines about the resources that `plan` shows under this name, with or without its kind;
  /// nil if there are none.
  func named(_ name: String) -> [String]? {
    let found = resources.filter {
      [$0.resource.id.description, $0.resource.id.name].contains(name)
    }
    return found.isEmpty ? nil : found.flatMap { describe($0.resource, stage: $0.stage) }
  }

  /// Returns lines about the closest managed directory that contains the path.
  private func directory(of path: String) -> [String] {
    let directories = resources.filter { item in
      guard case .directory(let directory) = item.resource else { return false }
      return path.hasPrefix(directory.path + "/")
    }
    guard
      let nearest = directories.max(by: { $0.resource.id.name.count < $1.resource.id.name.count })
    else { return [] }
    return ["Kubewright manages the directory of \(path), but not the path itself:"]
      + describe(nearest.resource, stage: nearest.stage)
  }

  private func describe(_ resource: Resource, stage: Stage) -> [String] {
    var lines = ["\(resource.id.name) (\(Self.form(of: resource)), stage \(stage.rawValue))"]
    lines.append("  \(resource.reason)")
    if let key = SpecKeys.key(of: resource, on: context.host) {
      lines.append("  set by: \(context.cluster.located(key, on: context.host))")
    }
    let readers = resources.compactMap { item -> String? in
      guard case .unit(let unit) = item.resource, unit.restartsFor.contains(resource.id) else {
        return nil
      }
      return unit.name
    }
    if !readers.isEmpty {
      lines.append("  read by: \(readers.joined(separator: ", ")), restarted when it changes")
    }
    for case .unit(let unit) in resources.map(\.resource)
    where unit.rereads.contains(where: { $0.id == resource.id }) {
      lines.append("  reread by: \(unit.name), reloaded when it changes")
    }
    for case .unit(let unit) in resources.map(\.resource)
    where unit.follows.contains(resource.id) {
      lines.append("  reread by: \(unit.name), without a restart")
    }
    if case .file(let file) = resource, case .open(let bytes) = file.content {
      lines += contents(of: file.path, String(decoding: bytes, as: UTF8.self))
    }
    return lines
  }

  private static func form(of resource: Resource) -> String {
    switch resource {
    case .file(let file): "file, \(file.mode) \(file.owner):\(file.group)"
    case .directory(let directory):
      "directory, \(directory.mode) \(directory.owner):\(directory.group)"
    case .link(let link): "link to \(link.target)"
    case .binary(let binary):
      binary.member.map { "binary, from the archive with sha256 \($0.archive.short)" }
        ?? "binary, sha256 \(binary.digest.short)"
    default: resource.id.kind
    }
  }

  /// Returns a line for each flag or field of a file that has them.
  private func contents(of path: String, _ text: String) -> [String] {
    if let component = Self.components.first(where: { path.hasSuffix("/\($0).service") }) {
      return Self.arguments(in: text).map { flag, value in
        "  --\(flag)=\(value)" + Self.inOneLine(reason(for: flag, of: component))
      }
    }
    guard let (kind, _) = Self.configurations.first(where: { path.hasSuffix($0.path) }) else {
      return []
    }
    return Self.fields(in: text).filter { $0.levels.count == 1 }.map {
      "  \($0.name)" + Self.inOneLine(reason(for: $0, of: kind))
    }
  }

  private func reason(for flag: String, of component: String) -> ComponentSetting.Reason? {
    let key: String? = UserSettings(context).key(ofFlag: flag, of: component)
    return located(
      key.map(ComponentSetting.Reason.setBy) ?? SettingNames(flagsOf: component)?.reason(for: flag)
    )
  }

  private func reason(for field: Field, of kind: ConfigKind) -> ComponentSetting.Reason? {
    let key: String? = UserSettings(context).key(ofField: field.levels, of: kind)
    return located(
      key.map(ComponentSetting.Reason.setBy) ?? SettingNames.fields(kind).reason(for: field.name)
    )
  }

  private func located(_ reason: ComponentSetting.Reason?) -> ComponentSetting.Reason? {
    var result: ComponentSetting.Reason? = reason
    result?.specKey = reason?.specKey.map { context.cluster.located($0, on: context.host) }
    return result
  }

  private static func inOneLine(_ reason: ComponentSetting.Reason?) -> String {
    guard let reason else { return "" }
    return "  # \(reason.why)" + (reason.specKey.map { " [\($0)]" } ?? "")
  }

  // MARK: Flags and fields

  private static let components = ["etcd"] + KubernetesComponent.allCases.map(\.rawValue)

  private static let configurations: [(kind: ConfigKind, path: String)] = [
    (.kubelet, Layout.kubeletConfig), (.kubeProxy, Layout.proxyConfig),
    (.scheduler, Layout.schedulerConfig),
  ]

  func flag(_ name: String, of asked: String?) -> [String] {
    Self.components.filter { asked == nil || asked == $0 }.flatMap { component -> [String] in
      guard let unit = text("/\(component).service") else { return [] }
      let server = KubernetesComponent(rawValue: component)
      let record = server.flatMap { Catalog.standard.record(flag: name, of: $0) }
      let given = Self.arguments(in: unit).filter { $0.flag == name }
      if !given.isEmpty {
        return given.map { "\(component) --\(name)=\($0.value)" }
          + Explain.lines(reason(for: name, of: component), record)
      }
      guard let server, let record else { return [] }
      if let field = SettingNames.flags(server).setting(name)?.field, let kind = server.configKind,
        SettingNames.fields(kind).reason(for: field) != nil
      {
        let shown = self.field(field)
        if !shown.isEmpty {
          return ["\(component) --\(name) is not set: the configuration file has the value"] + shown
        }
      }
      return [
        "\(component) --\(name) is not set: the default applies",
        "  version: \(Explain.history(record))",
      ]
    }
  }

  func field(_ name: String) -> [String] {
    Self.configurations.flatMap { kind, path -> [String] in
      guard let text = text(path),
        let field = Self.fields(in: text).first(where: { $0.name == name })
      else { return [] }
      return ["\(path): \(name)" + (field.value.isEmpty ? "" : ": \(field.value)")]
        + Explain.lines(
          reason(for: field, of: kind),
          Catalog.standard.record(field: name, of: kind)
        )
    }
  }

  /// Returns the text of the file whose path ends with `end`.
  private func text(_ end: String) -> String? {
    for case .file(let file) in resources.map(\.resource) where file.path.hasSuffix(end) {
      if case .open(let bytes) = file.content { return String(decoding: bytes, as: UTF8.self) }
    }
    return nil
  }

  /// Returns the flags of a unit file.
  private static func arguments(in unit: String) -> [(flag: String, value: String)] {
    UnitFile.command(in: unit).filter { $0.hasPrefix("--") }.map { word in
      let parts = word.dropFirst(2).split(
        separator: "=",
        maxSplits: 1,
        omittingEmptySubsequences: false
      )
      return (String(parts[0]), parts.count > 1 ? String(parts[1]) : "true")
    }
  }

  private struct Field {
    let levels: [String]
    let value: String

    var name: String { levels.joined(separator: ".") }
  }

  /// Returns the fields of a document that `JSONValue` wrote, keyed by their dotted paths.
  private static func fields(in yaml: String) -> [Field] {
    var path: [(indent: Int, key: String)] = []
    return yaml.split(separator: "\n").compactMap { line in
      let indent = line.prefix { $0 == " " }.count
      let rest = line.dropFirst(indent).trimmingPrefix(KubeletConfiguration.fromRuntime)
      guard !rest.hasPrefix("- "), let colon = rest.firstIndex(of: ":") else { return nil }
      path.removeAll { $0.indent >= indent }
      path.append((indent, String(rest[..<colon])))
      let value = rest[rest.index(after: colon)...].drop { $0 == " " }
      return Field(levels: path.map(\.key), value: String(value))
    }
  }
}
