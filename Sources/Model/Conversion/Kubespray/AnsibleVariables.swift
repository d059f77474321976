// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// The variables of an inventory's hosts, each traced back to the group or host that has it.
///
/// Ansible determines the values; the files only provide line numbers. Templates and encrypted
/// values are stripped here, so that no conversion can copy them.
struct AnsibleVariables {
  enum Owner: Hashable {
    case group(String)
    case host(String)

    var path: SpecPath {
      switch self {
      case .group(let name): SpecPath(name, "vars")
      case .host(let name): SpecPath("hostvars", name)
      }
    }
  }

  struct Variable {
    let name: String
    /// The variable's value; null if none of it is resolved.
    let source: Source
    /// The positions of the parts that only a playbook can resolve.
    let unresolved: [Source]
  }

  private typealias Place = (owner: Owner, position: SourcePosition)

  /// References of the form `{{ NAME }}` are resolved for these variables, which are not secrets.
  private static let followed: Set<String> = [
    "ansible_host", "ip", "cluster_name", "kube_vip_address", "kube_apiserver_port",
    "metallb_enabled",
  ]

  /// All variables, deduplicated across the hosts that inherit them.
  private(set) var all: [Variable] = []
  /// The values by host name and variable name.
  private(set) var ofHosts: [String: [String: Source]] = [:]

  /// `start` is the position of the variables that none of `files` has.
  init(_ hosts: [AnsibleInventory.Host], files: [InputFile], start: SourcePosition) {
    func setting(_ name: String, _ value: YAMLNode) -> String {
      name + "=" + String(decoding: value.value.encoded, as: UTF8.self)
    }
    var written: [String: [Owner: (file: Int, position: SourcePosition)]] = [:]
    for (number, file) in files.enumerated() {
      guard let owner = file.owner else { continue }
      for entry in file.variables {
        written[setting(entry.key, entry.value), default: [:]][owner] = (number, entry.keyPosition)
      }
    }
    var holders: [String: Set<String>] = [:]
    var members: [String: Set<String>] = [:]
    for host in hosts {
      for group in host.groups { members[group, default: []].insert(host.name) }
      for (name, value) in host.variables {
        holders[setting(name, value), default: []].insert(host.name)
      }
    }
    var isShared: [String: [String: Bool]] = [:]
    // `groups` are the host's groups that also have other members, largest first.
    func locate(_ key: String, _ host: AnsibleInventory.Host, _ groups: [String]) -> Place {
      if let places = written[key] {
        let own = Self.owners(of: host).compactMap { owner in places[owner].map { (owner, $0) } }
        if let last = own.max(by: { $0.1.file < $1.1.file }) { return (last.0, last.1.position) }
      }
      let sharing: Set<String> = holders[key] ?? []
      for group in groups {
        guard let names = members[group], names.count <= sharing.count else { continue }
        let holds: Bool = isShared[key]?[group] ?? names.isSubset(of: sharing)
        isShared[key, default: [:]][group] = holds
        if holds { return (.group(group), start) }
      }
      return (.host(host.name), start)
    }
    func size(_ group: String) -> Int { members[group]?.count ?? 0 }
    var known: [String: Source] = [:]
    for host in hosts {
      let groups: [String] = host.groups.filter { size($0) > 1 }.sorted {
        (size($1), $0) < (size($0), $1)
      }
      for (name, value) in host.variables.sorted(by: { $0.key < $1.key }) where !value.isNull {
        let (owner, position) = locate(setting(name, value), host, groups)
        let path = owner.path[name]
        var cut: [SpecPath] = []
        let node = Self.literal(value, of: host, path, position, cut: &cut) ?? Self.null
        let key = setting("\(path)", node)
        if known[key] == nil {
          let source = Source(document: all.count + 1, path: path, node: node, position: position)
          known[key] = source
          let unresolved = cut.map { Self.place($0, at: position) }
          all.append(Variable(name: name, source: source, unresolved: unresolved))
        }
        ofHosts[host.name, default: [:]][name] = known[key]
      }
    }
  }

  /// Returns the host's groups and the host itself, whose variables all apply to the host.
  static func owners(of host: AnsibleInventory.Host) -> [Owner] {
    host.groups.map(Owner.group) + [.host(host.name)]
  }

  static let null = YAMLNode(content: .scalar(YAMLScalar("null", .plain)))

  /// Returns a source position for a note, without a value.
  static func place(_ path: SpecPath, at position: SourcePosition) -> Source {
    Source(document: 0, path: path, node: null, position: position)
  }

  /// Returns a value at `position`, without the unresolved parts, whose paths it adds to `cut`.
  private static func literal(
    _ written: YAMLNode,
    of host: AnsibleInventory.Host,
    _ path: SpecPath,
    _ position: SourcePosition,
    cut: inout [SpecPath]
  ) -> YAMLNode? {
    var node = written
    if let text = node.text, text.hasPrefix("{{"), text.hasSuffix("}}") {
      let name = String(text.dropFirst(2).dropLast(2)).filter { $0 != " " }
      if followed.contains(name), let meant = host.variables[name], meant.text != nil {
        node = meant
      }
    }
    let texts: [String] = node.entries.map(\.key) + [node.text ?? ""]
    if node["__ansible_vault"] != nil
      || texts.contains(where: { AnsibleInventory.isUnresolved(YAMLNode.text($0)) })
    {
      cut.append(path)
      return nil
    }
    switch node.content {
    case .scalar: break
    case .sequence(let items):
      node.content = .sequence(
        items.indices.compactMap { literal(items[$0], of: host, path[$0], position, cut: &cut) }
      )
    case .mapping(let entries):
      node.content = .mapping(
        entries.compactMap { entry -> YAMLEntry? in
          let value = literal(entry.value, of: host, path[entry.key], position, cut: &cut)
          return value.map { YAMLEntry(key: entry.key, keyPosition: position, value: $0) }
        }
      )
    }
    return YAMLNode(position: position, content: node.content)
  }
}

extension Source {
  /// The value as an Ansible Boolean; in an INI file, all variables are strings.
  var ansibleBool: Bool? {
    let word = text?.lowercased() ?? ""
    if ["true", "yes", "on", "1"].contains(word) { return true }
    return ["false", "no", "off", "0"].contains(word) ? false : nil
  }
}
