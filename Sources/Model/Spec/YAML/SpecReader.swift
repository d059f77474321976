// SPDX-License-Identifier: Apache-2.0

package import Values
import YAML

/// The result of reading a cluster.yaml.
package struct SpecResult: Sendable, Equatable {
  /// nil if there are errors, or if it is `pending`.
  package var spec: ClusterSpec?
  /// The spec as decoded despite errors, because a stored spec may break a newer rule.
  package var unchecked: ClusterSpec?
  /// All errors and warnings, in the order of the file.
  package var diagnostics: [Diagnostic]
  /// Set if the spec has `hostsFrom` and no errors so far: read it again with that file.
  package var pending: PendingSpec?
  /// The spec text with `extends` and `hostsFrom` expanded inline; nil if it has neither key.
  ///
  /// All code that stores or compares a spec uses this text.
  package var resolvedText: String?

  /// The spec if it has errors only in keys that a renewal does not write.
  package var forRenewal: ClusterSpec? { diagnostics.allSatisfy(\.allowsRenewal) ? unchecked : nil }
}

extension Diagnostic {
  /// Whether this is not an error, or is one in components' settings or in a group's user data.
  ///
  /// Another error, such as a key of a newer Kubewright, could change certificates or kubeconfigs.
  var allowsRenewal: Bool {
    severity != .error
      || [
        ".flags.", ".config.", ".featureGates.", ".staticPodPath", ".runtime.", ".join.providerID",
        ".join.authorizedKeys",
      ].contains(where: keyPath.contains)
  }
}

/// Reads and validates a cluster.yaml, and reports all errors at once.
package enum SpecReader {
  /// The limit of reported errors; a file with more is probably not a spec.
  static let maximumDiagnostics = 100

  /// Reads the text of a file, which may be invalid in any way.
  ///
  /// `file` is the file's name in messages. `hosts` is the file that `hostsFrom` names, and `bases`
  /// reads the files that `extends` names.
  package static func read(
    text: String,
    file: String,
    hosts: (text: String, file: String)? = nil,
    bases: BaseFile.Reader? = nil
  ) -> SpecResult {
    let start = SourcePosition(file: file, line: 1, column: 1)
    let root: YAMLNode
    do throws(YAMLError) {
      guard let found = try YAMLDocument.parse(text, file: file) else {
        return SpecResult(
          diagnostics: [
            Diagnostic(.error, at: start, "the file is empty: 'kubewright init' prints an example")
          ])
      }
      root = found
    } catch {
      return SpecResult(diagnostics: [error.diagnostic])
    }
    var context = DecodingContext(start: start)
    var result: SpecResult
    if root[BaseSpecs.key] != nil, let bases {
      guard let merged = BaseSpecs.resolved(root, reader: bases, &context) else {
        return SpecResult(diagnostics: ordered(context.diagnostics))
      }
      result = read(merged, hosts: hosts, &context)
      result.resolvedText = result.resolvedText ?? storedText(of: merged)
      result.spec?.places = KeyLocations(context)
    } else {
      result = read(root, hosts: hosts, &context)
    }
    // `restore` writes this text to a file, which must be readable.
    guard result.resolvedText?.utf8.count ?? 0 > Limit.spec.most else { return result }
    return SpecResult(diagnostics: [exceeding(.spec, at: start)])
  }

  static func exceeding(_ limit: Limit, at position: SourcePosition) -> Diagnostic {
    let message: String = "the merged spec has more than \(limit.text) (docs/limits.md)"
    return Diagnostic(.error, at: position, message + ": move large values of charts into files")
  }

  private static func read(
    _ root: YAMLNode,
    hosts: (text: String, file: String)?,
    _ context: inout DecodingContext
  ) -> SpecResult {
    guard let key = root["spec"]?["hostsFrom"] else { return decode(root, &context) }
    return resolve(key, in: root, hosts: hosts, &context)
  }

  static func storedText(of root: YAMLNode) -> String {
    // In flow style, libyaml would write an empty value as `''`, which is not null.
    func inBlocks(_ node: YAMLNode) -> YAMLNode {
      var node: YAMLNode = node.mapChildren(inBlocks)
      node.isFlow = false
      return node
    }
    return YAMLWriter.text(of: inBlocks(root)) ?? ""
  }

  /// Returns a valid `metadata.name`, regardless of errors in other keys.
  package static func clusterName(in text: String) -> String? {
    guard let name = (try? YAMLDocument.parse(text, file: ""))?["metadata"]?["name"] else {
      return nil
    }
    var context: DecodingContext = DecodingContext(start: name.position)
    return Codec<String>.label.read(name, SpecPath(), &context)
  }

  /// Whether `text` sets `key`, which is a path below `spec` such as `network.policy`.
  package static func sets(_ key: String, in text: String) -> Bool {
    let root: YAMLNode? = try? YAMLDocument.parse(text, file: "")
    var node: YAMLNode? = root?["spec"]
    for step in key.split(separator: ".") { node = node?[String(step)] }
    return node != nil
  }

  /// Returns `text` with another `spec.kubernetes.version`; nil if the text does not set that key.
  package static func text(_ text: String, withVersion version: KubernetesVersion) -> String? {
    let root: YAMLNode? = try? YAMLDocument.parse(text, file: "")
    guard let node = root?["spec"]?["kubernetes"]?["version"], let old = node.text, !old.isEmpty
    else { return nil }
    var lines: [String] = text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    let index: Int = node.position.line - 1
    guard lines.indices.contains(index),
      let range = lines[index].dropFirst(max(0, node.position.column - 1)).firstRange(of: old)
    else { return nil }
    lines[index].replaceSubrange(range, with: version.description)
    return lines.joined(separator: "\n")
  }

  /// Returns `text` with another name for a key in `spec.artifacts.sources`, and no other change.
  package static func text(_ text: String, renamingSource old: String, to new: String) -> String {
    let root: YAMLNode? = try? YAMLDocument.parse(text, file: "")
    let sources: [YAMLNode] = root?["spec"]?["artifacts"]?["sources"]?.items ?? []
    let keys: [YAMLEntry] = sources.flatMap(\.entries).filter { $0.key == old }
    guard !keys.isEmpty else { return text }
    var lines: [String] = text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    // Begin at the end, so that the other positions stay valid.
    for place in keys.map(\.keyPosition).sorted().reversed() {
      let index: Int = place.line - 1
      guard lines.indices.contains(index) else { continue }
      let rest = Substring(lines[index].unicodeScalars.dropFirst(max(0, place.column - 1)))
      // The key may begin with a quote.
      guard let range = rest.prefix(old.count + 1).firstRange(of: old) else { continue }
      lines[index].replaceSubrange(range, with: new)
    }
    return lines.joined(separator: "\n")
  }

  /// Returns the errors of a spec without `hostsFrom`, however many there are.
  package static func allErrors(in text: String) -> [Diagnostic] {
    guard let root = try? YAMLDocument.parse(text, file: "") else {
      return read(text: text, file: "").diagnostics
    }
    var context = DecodingContext(start: root.position)
    _ = decode(root, &context)
    return context.diagnostics.filter { $0.severity == .error }.sorted { $0.position < $1.position }
  }

  /// Decodes a spec, and checks the rules between its keys.
  static func checked(_ root: YAMLNode, _ context: inout DecodingContext) -> ClusterSpec? {
    guard let resolved = HostLayers.resolved(root, &context) else { return nil }
    var spec = ClusterModel.codec.read(resolved, SpecPath(), &context)
      .map { NetworkRules.completed(ControlPlaneRules.completed($0, &context), context) }
    spec = spec.map { PresetRules.completed($0, context) }
    spec?.recordSources(context)
    spec?.openGroups = context.openGroups
    for rule in SpecRule.all {
      if let spec { rule.check(spec, &context) }
    }
    return spec
  }

  static func decode(_ root: YAMLNode, _ context: inout DecodingContext) -> SpecResult {
    var spec: ClusterSpec? = checked(root, &context)
    // The rules come first, because a default must not make the spec of a running cluster invalid.
    spec = spec?.withDefaults(context)
    spec?.openGroups = GroupTemplates.completed(context.openGroups, in: root, &context)
    if spec?.lacksAddresses == true { spec?.postponed.context = context }
    let diagnostics = ordered(context.diagnostics)
    let hasErrors = diagnostics.contains { $0.severity == .error }
    return SpecResult(spec: hasErrors ? nil : spec, unchecked: spec, diagnostics: diagnostics)
  }

  static func ordered(_ found: [Diagnostic]) -> [Diagnostic] {
    let sorted = found.enumerated()
      .sorted { ($0.element.position, $0.offset) < ($1.element.position, $1.offset) }
      .map(\.element)
    guard sorted.count > maximumDiagnostics else { return sorted }
    let rest = sorted.count - maximumDiagnostics
    let last = sorted[maximumDiagnostics - 1].position
    return sorted.prefix(maximumDiagnostics)
      + [Diagnostic(.error, at: last, "and \(rest) more, which are not shown")]
  }
}
