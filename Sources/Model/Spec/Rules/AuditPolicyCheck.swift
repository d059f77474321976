// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Values
import YAML

/// Checks an audit policy: errors for settings that the API server rejects, warnings for settings
/// that it ignores.
///
/// Source: pkg/audit/policy/reader.go and pkg/apis/audit/validation of kubernetes/apiserver.
package struct AuditPolicyCheck {
  package private(set) var diagnostics: [Diagnostic] = []
  private let minor: Minor

  private static let levels = ["None", "Metadata", "Request", "RequestResponse"]
  private static let stages = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"]

  package init(_ text: String, file: String, at minor: Minor) {
    self.minor = minor
    if let error = Self.jsonError(in: Array(text.utf8), file: file) {
      diagnostics = [error]
      return
    }
    let root: YAMLNode?
    do {
      root = try Self.firstDocument(of: text, file: file)
    } catch {
      diagnostics = [error.diagnostic]
      return
    }
    guard let root, !root.isNull else {
      let start = SourcePosition(file: file, line: 1, column: 1)
      diagnostics = [Diagnostic(.error, at: start, "is empty: it needs apiVersion, kind and rules")]
      return
    }
    check(policy: root)
    // An invisible character explains the other errors.
    if diagnostics.contains(where: { $0.severity == .error }), let stray = root.strayCharacter {
      diagnostics = [stray.diagnostic]
    }
  }

  /// The API server parses a file that begins with `{` as JSON, and does not fall back to YAML.
  private static func jsonError(in bytes: [UInt8], file: String) -> Diagnostic? {
    guard bytes.first(where: { !" \t\r\n".utf8.contains($0) }) == UInt8(ascii: "{"),
      let offset = JSONValue.offsetOfFault(in: bytes)
    else { return nil }
    let lines: [ArraySlice<UInt8>] = bytes[..<offset].split(
      separator: UInt8(ascii: "\n"),
      omittingEmptySubsequences: false
    )
    return Diagnostic(
      .error,
      at: SourcePosition(file: file, line: lines.count, column: (lines.last?.count ?? 0) + 1),
      "invalid JSON: the API server reads a policy that begins with '{' as JSON; correct the "
        + "JSON, or add '---' as the first line to use YAML"
    )
  }

  /// Returns the first document; the API server does not even parse the others.
  private static func firstDocument(of text: String, file: String) throws(YAMLError) -> YAMLNode? {
    let lines = text.split(whereSeparator: \.isNewline).drop { line in
      "#%".contains(line.first(where: { !$0.isWhitespace }) ?? Character("#"))
    }
    let end = lines.dropFirst().first { $0 == "---" }?.startIndex ?? text.endIndex
    var reader = try YAMLReader(manifest: String(text[..<end]), file: file)
    return try reader.next()
  }

  private mutating func check(policy: YAMLNode) {
    let keys = ["apiVersion", "kind", "metadata", "rules", "omitStages", "omitManagedFields"]
    guard isMapping(policy, "the policy", keys: keys) else { return }
    // These two keys are case-insensitive, and the kind may be missing.
    let version = policy.entries.last { $0.key.lowercased() == "apiversion" }?.value
    let kind = policy.entries.last { $0.key.lowercased() == "kind" }?.value
    let current = Catalog.standard.fact(.auditPolicyAPIVersion, at: minor)
    var versions = [current]
    if Catalog.standard.has(.auditBetaVersions, at: minor) {
      versions += ["audit.k8s.io/v1beta1", "audit.k8s.io/v1alpha1"]
    }
    if !versions.contains(version?.text ?? "") {
      refuse(version ?? policy, "apiVersion must be \(current)")
    }
    if let kind, !kind.isNull, kind.text != "", kind.text != "Policy" {
      return refuse(kind, "kind must be Policy")
    }
    checkOmissions(of: policy)
    let rules = policy["rules"]?.items ?? []
    if rules.isEmpty {
      refuse(policy["rules"] ?? policy, "rules must list a rule, such as '- level: Metadata'")
    }
    for rule in rules { check(rule: rule) }
  }

  private mutating func check(rule: YAMLNode) {
    let selectors = ["users", "userGroups", "verbs"]
    let others = [
      "level", "resources", "namespaces", "nonResourceURLs", "omitStages", "omitManagedFields",
    ]
    guard isMapping(rule, "a rule", keys: selectors + others) else { return }
    check(rule["level"] ?? rule, isA: "level", among: Self.levels)
    checkOmissions(of: rule)
    for key in selectors { _ = texts(key, of: rule) }
    let urls = texts("nonResourceURLs", of: rule)
    for url in urls {
      let path = url.value.string ?? ""
      if path != "*", !path.hasPrefix("/") || path.utf8.dropLast().contains(UInt8(ascii: "*")) {
        refuse(url, "a non-resource URL must begin with '/', and can have '*' only at its end")
      }
    }
    let resources = list("resources", of: rule)
    let namespaces = texts("namespaces", of: rule)
    if let url = urls.first, !resources.isEmpty || !namespaces.isEmpty {
      refuse(url, "nonResourceURLs cannot be combined with resources or namespaces: split the rule")
    }
    for item in resources where !item.isNull { check(resources: item) }
  }

  private mutating func check(resources item: YAMLNode) {
    let keys = ["group", "resources", "resourceNames"]
    guard isMapping(item, "an item of resources", keys: keys) else { return }
    if let group = item["group"], !group.isNull, group.value.string.map(isGroup) != true {
      refuse(group, "group must name one API group without its version, such as apps or \"\"")
    }
    let resources = texts("resources", of: item)
    if let name = texts("resourceNames", of: item).first, resources.isEmpty {
      refuse(name, "resourceNames needs resources beside it")
    }
  }

  private func isGroup(_ name: String) -> Bool {
    if name == "*" { return Catalog.standard.has(.auditAnyGroup, at: minor) }
    return name.isEmpty || NameSyntax.isSubdomain(name)
  }

  private mutating func checkOmissions(of node: YAMLNode) {
    for stage in list("omitStages", of: node) { check(stage, isA: "stage", among: Self.stages) }
    if let omits = node["omitManagedFields"], !omits.isNull, omits.value.bool == nil {
      refuse(omits, "omitManagedFields must be true or false, without quotes")
    }
  }

  private mutating func check(_ node: YAMLNode, isA noun: String, among allowed: [String]) {
    guard !allowed.contains(node.text ?? "") else { return }
    let message = node.text.map { "\(Excerpt.quoted($0)) is not a \(noun)" } ?? "needs a \(noun)"
    diagnostics.append(Diagnostic(.error, at: node.position, message, allowed: allowed))
  }

  private mutating func isMapping(_ node: YAMLNode, _ noun: String, keys: [String]) -> Bool {
    guard case .mapping(let entries) = node.content else {
      refuse(node, "\(noun) must be a mapping; its keys are \(keys.joined(separator: ", "))")
      return false
    }
    for entry in entries where !keys.contains(entry.key) {
      diagnostics.append(
        Diagnostic(
          .warning,
          at: entry.keyPosition,
          "\(noun) has no field \(Excerpt.quoted(entry.key))",
          suggestion: NearestSpelling.of(entry.key, among: keys)
        )
      )
    }
    return true
  }

  private mutating func list(_ key: String, of parent: YAMLNode) -> [YAMLNode] {
    guard let node = parent[key], !node.isNull else { return [] }
    if case .sequence(let items) = node.content { return items }
    refuse(node, "\(key) must be a list, such as [a, b]")
    return []
  }

  private mutating func texts(_ key: String, of parent: YAMLNode) -> [YAMLNode] {
    let items = list(key, of: parent)
    for item in items where !item.isNull && item.value.string == nil {
      refuse(item, "an item of \(key) must be text: put it in quotes")
    }
    return items
  }

  private mutating func refuse(_ node: YAMLNode, _ message: String) {
    diagnostics.append(Diagnostic(.error, at: node.position, message))
  }
}
