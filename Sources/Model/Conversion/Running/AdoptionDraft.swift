// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// The draft spec for adopting a running cluster, with the extra state that adoption tracks.
struct AdoptionDraft {
  var draft: SpecDraft = SpecDraft()
  /// The comments in the spec, by key path suffix.
  var offers: [String: String] = [:]
  var secrets: Set<String> = []
  /// The host files that may be copied only to control planes.
  var serverFiles: Set<String> = []
  /// The names among the draft's files that are copies of files on the hosts.
  private var copies: Set<String> = []
  /// The settings added to the spec to preserve a component's default.
  private var kept: [String: Set<String>] = [:]

  private let outline: ClusterSpec
  private var documents: [Source] = []
  private var changes: [String] = []
  /// The settings that Kubewright replaces with its own equivalents, by component.
  private var replaced: [String: Set<String>] = [:]
  private var refused: [(host: String, component: String, setting: String)] = []
  /// The values of each feature gate, and the components that have it.
  private var gates: [String: (values: Set<Bool>, components: Set<String>)] = [:]
  /// The settings converted from the first host of each component, which the spec applies to all
  /// hosts.
  private var shared: [String: (host: String, settings: [String: JSONValue])] = [:]
  private var differences: [Failure] = []

  init(_ outline: ClusterSpec) {
    self.outline = outline
    // The state keeps the engine off instead of the spec, so that plans name the risk.
    var plain: ClusterSpec = outline
    plain.network.policy = outline.defaultPolicy
    let written: YAMLNode? = try? YAMLReader.document(plain.text, file: "")
    for (key, value) in written?["spec"]?.value.entries ?? [] {
      draft.set(SpecPath(key), value, .kept)
    }
  }

  /// Returns settings as a document in which each leaf value must be handled.
  mutating func document(_ component: String, _ value: JSONValue, on host: String) -> Source {
    let node: YAMLNode = (try? YAMLReader.document(value.json, file: host)) ?? YAMLNode(value)
    let source: Source = Source(
      document: documents.count,
      path: SpecPath(component),
      node: node,
      position: node.position
    )
    documents.append(source)
    return source
  }

  /// Marks a value as handled by the caller.
  mutating func settle(_ source: Source?) { draft.same(source, as: source?.node.value ?? .null) }

  mutating func replace(_ setting: String, of component: String) {
    replaced[component, default: []].insert(setting)
  }

  mutating func keep(_ setting: String, of component: String) {
    kept[component, default: []].insert(setting)
  }

  /// Returns the path next to the spec for a copy of a host's file; its name may differ from
  /// `name`.
  mutating func copy(_ name: String, _ text: String) -> String {
    let free: String = draft.file(name, text).string ?? ""
    copies.insert(free)
    return "\(ClusterAdoption.directory)/\(free)"
  }

  /// The texts of all new files, by their paths beside the spec.
  var files: [String: String] {
    Dictionary(
      draft.files.map { (copies.contains($0) ? "\(ClusterAdoption.directory)/\($0)" : $0, $1) }
    ) {
      $1
    }
  }

  mutating func change(_ text: String) { if !changes.contains(text) { changes.append(text) } }

  mutating func refuse(_ setting: String, of component: String, on host: String) {
    refused.append((host, component, Secrets.hiding(setting)))
  }

  mutating func add(gate: String, _ value: Bool, of component: String) {
    // Kubewright sets this gate itself if a dual-stack cluster needs it.
    guard gate != "IPv6DualStack" || !value || !outline.network.isDualStack else { return }
    gates[gate, default: ([], [])].values.insert(value)
    gates[gate]?.components.insert(component)
  }

  mutating func share(_ settings: [String: JSONValue], of component: String, on host: String) {
    guard let first = shared[component] else {
      shared[component] = (host, settings)
      return
    }
    let names: [String] = Set(settings.keys).union(first.settings.keys).sorted().filter {
      settings[$0] != first.settings[$0]
    }
    guard !names.isEmpty else { return }
    differences.append(
      Failure(
        .preflight,
        host: host,
        "its \(component) differs from that of \(first.host): "
          + TerminalText.escape(names.joined(separator: " ")),
        remedy: "use the same settings on all hosts first: the spec has one value for all hosts"
      )
    )
  }

  /// Returns the keys below `spec`, and warns about all unhandled settings.
  mutating func close() -> JSONValue {
    let root: Source = document("cluster", .null, on: "")
    for (name, gate) in gates.sorted(by: { $0.key < $1.key }) where gate.values.count == 1 {
      let value: Bool = gate.values.contains(true)
      draft.set(SpecPath("kubernetes", "featureGates", name), .bool(value), .kept)
      if gate.components.count < 5 {
        change("all components have the feature gate \(name)=\(value)")
      }
    }
    let name: String = outline.name
    let spec: JSONValue = draft.spec(root: root) { spec in
      SpecReader.read(text: SpecText.text(name: name, spec: spec), file: "").diagnostics
        .filter { $0.severity == .error }
    }
    for document in documents { draft.sourceSettings.close(document) }
    return spec
  }

  var warnings: [String] { (changes + lines(.warning)).map { TerminalText.escape($0) } }

  var notes: [String] {
    let own: [String] = [
      (kept, "keeps its defaults through the spec"),
      (replaced, "has these settings managed by Kubewright"),
    ].flatMap { settings, how in
      settings.sorted { $0.key < $1.key }.map {
        "\($0.key) \(how): \($0.value.sorted().joined(separator: " "))"
      }
    }
    return (lines(.note) + own).map { TerminalText.escape($0) }
  }

  /// Returns each conversion note once, with all of its hosts.
  private func lines(_ severity: Diagnostic.Severity) -> [String] {
    var hosts: [[String]: [String]] = [:]
    var order: [[String]] = []
    for note in draft.sourceSettings.notes where note.severity == severity {
      let parts: [Substring] = note.keyPath.split(separator: ".", maxSplits: 2)
      // A flag's note begins with its name.
      let setting: String = parts.count > 2 ? "\(parts[2]) " : ""
      let message: String = note.message.replacing(/spec\.hosts\[\d+\]\./, with: "")
      let key: [String] = [String(parts.first ?? ""), setting + message]
      if hosts[key] == nil { order.append(key) }
      hosts[key, default: []].append(note.position.file)
    }
    return order.map { key in
      let all: [String] = hosts[key, default: []].distinct
      let more: String = all.count > 5 ? " and \(all.count - 5) more" : ""
      return "\(key[0]) on \(all.prefix(5).joined(separator: ", "))\(more): \(key[1])"
    }
  }

  var faults: [Failure] {
    let groups = Dictionary(grouping: refused) { [$0.host, $0.component] }
    let settings: [Failure] = refused.map { [$0.host, $0.component] }.distinct.map { key in
      Failure(
        .preflight,
        host: key[0],
        "its \(key[1]) has settings that no key of the spec sets: "
          + TerminalText.escape((groups[key] ?? []).map(\.setting).joined(separator: "; ")),
        remedy: "change them on the host first, if the cluster can run without them"
      )
    }
    let opposed: [Failure] = gates.filter { $0.value.values.count > 1 }.keys.sorted().map {
      Failure(
        .preflight,
        "some components turn the feature gate \(TerminalText.escape($0)) on, and others off",
        remedy: "give it the same value everywhere first: the spec has one value for all components"
      )
    }
    return settings + differences + opposed
  }
}
