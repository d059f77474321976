// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// A spec whose hosts file has not been read yet.
package struct PendingSpec: Sendable, Equatable {
  /// `hostsFrom.file` as it is written.
  package let hostsFile: String
  /// The rest of the spec, without hosts and without cross-key validation; never apply it.
  package let partial: ClusterSpec
}

extension SpecReader {
  private static let hostsPath = SpecPath("spec", "hosts")

  /// Reads a spec that has `hostsFrom`, whose value is `key`.
  static func resolve(
    _ key: YAMLNode,
    in root: YAMLNode,
    hosts file: (text: String, file: String)?,
    _ context: inout DecodingContext
  ) -> SpecResult {
    context.note(HostsFrom.path, at: key.position)
    guard let source = HostsFrom.codec.read(key, HostsFrom.path, &context), !context.hasErrors,
      let spec = root["spec"]
    else { return SpecResult(diagnostics: ordered(context.diagnostics)) }
    guard let file else { return pending(root, source, &context) }
    guard var list = source.hosts(in: file.text, named: file.file, for: spec, &context) else {
      return SpecResult(diagnostics: ordered(context.diagnostics))
    }
    var root = root
    var added: [YAMLNode] = list.items
    // Leave a value that is not a list unchanged, so that the decoder reports it.
    if case .sequence(let entries) = spec["hosts"]?.content ?? .sequence([]) {
      SpecOverlay.checkMatches(of: entries, in: added, from: file.file, &context)
      let own: [YAMLNode] = merge(entries, into: &added)
      list.content = .sequence(own + added)
      root["spec"]?["hosts"] = list
    }
    let directory: String? = key["file"].flatMap { context.directories[$0.position.file] }
    if let directory { root = BaseSpecs.rebased(root, from: [file.file: directory]) }
    let checked = decode(root, &context)
    let first = list.items.count - added.count
    let names = added.map { (host: YAMLNode) -> String? in
      guard let name = host["name"], !name.isNull, name.text != "" else { return nil }
      return name.text
    }
    var diagnostics = naming(names, from: first, in: checked.diagnostics)
    guard let written = checked.spec else {
      return SpecResult(unchecked: checked.unchecked, diagnostics: diagnostics)
    }
    // A generator may omit or null a value that it does not know, so a missing `ssh` may be
    // unintended.
    if let host = written.hosts.dropFirst(first).first(where: { $0.ssh == nil }) {
      let message: String =
        "\(host.name) has no ssh in \(file.file): give it ssh.address, or move it to spec.hosts "
        + "with `ssh: null` if it is this machine"
      diagnostics.append(
        Diagnostic(.error, at: key.position, keyPath: "\(HostsFrom.path)", message)
      )
      return SpecResult(unchecked: checked.unchecked, diagnostics: diagnostics)
    }

    root["spec"]?["hostsFrom"] = nil
    // Decode the text that will be stored, so that a timer or a restore gets exactly the same spec.
    let text = storedText(of: root)
    let stored = read(text: text, file: "\(root.position.file) with \(file.file)")
    guard var whole = stored.spec else { return stored }
    // Inline values keep their positions.
    whole.charts = written.charts
    whole.postponed = PostponedChecks(context: written.postponed.context, firstFromFile: first)
    return SpecResult(spec: whole, unchecked: whole, diagnostics: diagnostics, resolvedText: text)
  }

  /// Merges the entries without an address into the file's hosts of their names; returns the others.
  private static func merge(_ entries: [YAMLNode], into hosts: inout [YAMLNode]) -> [YAMLNode] {
    var places: [String?: Int] = Dictionary(hosts.enumerated().map { ($1["name"]?.text, $0) }) {
      $1
    }
    return entries.filter { entry in
      guard let name = entry["name"]?.text,
        SSHShorthand.expanded(in: entry)["ssh"]?["address"] == nil,
        let place = places.removeValue(forKey: name)
      else { return true }
      hosts[place] = SpecOverlay.merged(host: entry, into: hosts[place])
      return false
    }
  }

  private static func pending(
    _ root: YAMLNode,
    _ source: HostsFrom,
    _ context: inout DecodingContext
  )
    -> SpecResult
  {
    var root = root
    root["spec"]?["hosts"] = nil
    let spec = HostLayers.resolved(root, &context).flatMap {
      ClusterModel.codec.read($0, SpecPath(), &context)
    }
    let found = ordered(context.diagnostics.filter { $0.keyPath != hostsPath.description })
    guard let spec, !found.contains(where: { $0.severity == .error }) else {
      return SpecResult(diagnostics: found)
    }
    return SpecResult(
      diagnostics: found,
      pending: PendingSpec(hostsFile: source.file, partial: spec)
    )
  }

  /// Refers to the file's hosts by name in diagnostics, because their sorted indexes match no file.
  static func naming(_ names: [String?], from first: Int, in found: [Diagnostic])
    -> [Diagnostic]
  {
    let start: String = "\(hostsPath)["
    return found.map { diagnostic -> Diagnostic in
      guard diagnostic.keyPath.hasPrefix(start) else { return diagnostic }
      let rest: Substring = diagnostic.keyPath.dropFirst(start.count)
      let digits: Substring = rest.prefix { $0 != "]" }
      guard let number = Int(digits), names.indices.contains(number - first) else {
        return diagnostic
      }
      let host: String =
        names[number - first].map { SpecPath("hosts", $0).description } ?? "hosts[]"
      var named: Diagnostic = diagnostic
      named.keyPath = host + rest.dropFirst(digits.count + 1)
      return named
    }
  }
}
