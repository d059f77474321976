// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Finds the hosts in Terraform or script output, and converts them to `spec.hosts` entries.
///
/// Other outputs can hold passwords, so messages quote only their names.
struct OutputHosts {
  /// `hostsFrom.output`.
  let named: [String]
  /// The spec's top-level `spec` node.
  let spec: YAMLNode

  private static let example: String =
    #"a host is "192.0.2.11", or {name = "a", group = "workers", ssh = "ubuntu@192.0.2.11"}"#

  func of(_ file: YAMLNode, _ context: inout DecodingContext) -> [YAMLNode] {
    let root: YAMLNode = Self.decoded(file)
    let outputs: [YAMLEntry] = root.entries.map { entry in
      YAMLEntry(entry.key, Self.decoded(entry.value["value"] ?? entry.value))
    }
    // `terraform output -json NAME` prints only the value.
    let hasOutputs: Bool = root.entries.contains { entry -> Bool in
      if case .sequence = entry.value.content { return true }
      return entry.key == "hosts" || entry.value["value"] != nil
    }
    var found: [YAMLNode] = []
    // Terraform prints `{}` if it has no outputs at all, so only `[]` or an output can be empty.
    var mayBeEmpty: Bool =
      if case .sequence(let items) = root.content { items.isEmpty } else { false }
    if hasOutputs || !named.isEmpty {
      let chosen: [YAMLEntry] = choose(among: outputs, of: root, &context)
      mayBeEmpty = !chosen.isEmpty && !chosen.contains { KubeOneHosts.outputs.contains($0.key) }
      for output in chosen {
        if KubeOneHosts.outputs.contains(output.key) {
          found += KubeOneHosts(spec: spec).of(output, &context)
        } else {
          found += hosts(in: output.value, group: isGroup(output.key) ? output.key : nil, &context)
        }
      }
      if named.isEmpty { checkChoice(of: chosen, with: found, at: root.position, &context) }
      KubeOneHosts.warnOfMachines(in: outputs, &context)
    } else if Self.looksLikeHosts(root) || !root.entries.contains(where: { Self.isWord($0.value) })
    {
      // The condition excludes the response to a failed request: {"error": "unauthorized"}.
      found = hosts(in: root, group: nil, &context)
    }
    if found.isEmpty, !mayBeEmpty, !context.hasErrors {
      context.error(
        SpecPath(),
        at: root.position,
        "the file has no hosts: with Terraform, apply first; with Ansible, use "
          + "`ansible-inventory --list`; \(Self.example)"
      )
    }
    return found.map(Self.withNumericPort)
  }

  private func isGroup(_ name: String) -> Bool { spec["groups"]?[name] != nil }

  // MARK: The outputs

  /// Returns the outputs that contain the hosts; empty after an error.
  private func choose(among all: [YAMLEntry], of root: YAMLNode, _ context: inout DecodingContext)
    -> [YAMLEntry]
  {
    let names: [String] = all.map(\.key)
    let present: String =
      names.isEmpty ? "the file has no outputs" : "the file has the outputs \(Self.list(names))"
    for name in named where !names.contains(name) {
      context.error(
        HostsFrom.path["output"],
        "there is no output \(Excerpt.quoted(name)): \(present)",
        suggestion: NearestSpelling.of(name, among: names)
      )
    }
    for wanted in [named, ["hosts"], KubeOneHosts.outputs] {
      let chosen: [YAMLEntry] = all.filter { wanted.contains($0.key) }
      if !chosen.isEmpty || !named.isEmpty { return chosen }
    }
    // A group's output counts even if it is malformed; otherwise its hosts would leave the cluster.
    var fitting: [YAMLEntry] = all.filter { isGroup($0.key) || Self.looksLikeHosts($0.value) }
    if !fitting.isEmpty {
      // In a map without Terraform's `value`, an address beside a list can be a host too.
      fitting += root.entries.filter { !isGroup($0.key) && Self.isIPAddress($0.value.text ?? "") }
    }
    if fitting.count == 1 || !fitting.isEmpty && fitting.allSatisfy({ isGroup($0.key) }) {
      return fitting
    }
    let message: String =
      fitting.isEmpty
      ? "no output looks like hosts, and \(present): name one in spec.hostsFrom.output; "
        + Self.example
      : "the outputs \(Self.list(fitting.map(\.key))) may all be hosts: name the cluster's in "
        + "spec.hostsFrom.output"
    context.error(SpecPath(), at: root.position, message)
    return []
  }

  /// Reports a choice of outputs that may be due to a missing output, whose hosts would be removed
  /// from the cluster.
  private func checkChoice(
    of chosen: [YAMLEntry],
    with found: [YAMLNode],
    at start: SourcePosition,
    _ context: inout DecodingContext
  ) {
    guard !context.hasErrors, let first = chosen.first?.key, first != "hosts",
      !KubeOneHosts.outputs.contains(first)
    else { return }
    guard isGroup(first) else {
      let message: String = """
        the hosts come from the output \(Excerpt.quoted(first)), because no other looks like \
        hosts: if that is right, name it in spec.hostsFrom.output
        """
      context.warning(HostsFrom.path, message)
      return
    }
    let hosts: [YAMLNode] = found + (spec["hosts"]?.items ?? [])
    let known: Set<String> = Set(hosts.compactMap { $0["group"]?.text }).union(chosen.map(\.key))
    for group in spec["groups"]?.entries ?? [] where !known.contains(group.key) {
      let message: String = """
        the file has no output for the group \(Excerpt.quoted(group.key)): with Terraform, apply \
        first; if the group has no hosts, give it an output with an empty list, or list the other \
        outputs in spec.hostsFrom.output
        """
      context.error(SpecPath(), at: start, message)
    }
  }

  private static func list(_ names: [String]) -> String {
    let rest: [String] = names.count > 20 ? ["and \(names.count - 20) more"] : []
    return (names.prefix(20).map(Excerpt.quoted) + rest).joined(separator: ", ")
  }

  /// Whether the value looks like hosts; only IP addresses count, because any word could be a host
  /// name.
  private static func looksLikeHosts(_ value: YAMLNode) -> Bool {
    let members: [YAMLNode] = value.items + value.entries.map(\.value)
    return members.contains { member -> Bool in
      if let text = member.text { return isIPAddress(text) }
      if !member.items.isEmpty { return looksLikeHosts(member) }
      return ["ssh", "address", "nodeIP", "group", "roles"].contains { member[$0] != nil }
    }
  }

  private static func isIPAddress(_ login: String) -> Bool {
    IPAddress(SSHSpec(argument: login)?.address ?? "") != nil
  }

  /// Whether the node is a scalar that does not look like an address.
  private static func isWord(_ node: YAMLNode) -> Bool {
    node.text?.contains(where: { ".:@".contains($0) }) == false
  }

  /// Decodes a `jsonencode` string, or else returns the node unchanged.
  private static func decoded(_ node: YAMLNode) -> YAMLNode {
    guard let text = node.text, text.hasPrefix("[") || text.hasPrefix("{"),
      JSONValue.parse(Array(text.utf8)) != nil, let inner = try? YAMLReader.document(text, file: "")
    else { return node }
    return inner.moved(to: node.position)
  }

  // MARK: The hosts

  /// Returns the hosts in a list, a map keyed by host name, or a map of lists keyed by group.
  private func hosts(in value: YAMLNode, group: String?, _ context: inout DecodingContext)
    -> [YAMLNode]
  {
    // A plain word, such as a count or a bucket name, in an output that is named like a group.
    if Self.isWord(value) {
      let message: String = "is a single value, not a list or map of hosts: \(Self.example)"
      context.error(group.map { SpecPath($0) } ?? SpecPath(), at: value.position, message)
      return []
    }
    // Do not mistake the keys of a single host for host names.
    if value.text != nil || ["name", "ssh", "address"].contains(where: { value[$0]?.text != nil }) {
      return host(value, name: nil, group: group, &context)
    }
    var found: [YAMLNode] = []
    for item in value.items {
      if case .sequence = item.content {
        found += hosts(in: item, group: group, &context)
      } else {
        found += host(item, name: nil, group: group, &context)
      }
    }
    for entry in value.entries {
      if case .sequence = entry.value.content {
        found += hosts(in: entry.value, group: entry.key, &context)
      } else {
        found += host(entry.value, name: entry.key, group: group, &context)
      }
    }
    return found
  }

  /// Converts an address or a mapping to a host; returns nothing after an error.
  private func host(
    _ value: YAMLNode,
    name: String?,
    group: String?,
    _ context: inout DecodingContext
  )
    -> [YAMLNode]
  {
    var host: YAMLNode = value
    if case .scalar(let scalar) = value.content {
      // A null must not become `ssh: null`, which is the operator's own machine.
      guard scalar.kind == .text, let login = SSHSpec(argument: scalar.text) else {
        context.error(
          name.map { SpecPath("hosts", $0) } ?? SpecPath(),
          at: value.position,
          "is neither an address nor a host: with Terraform, apply first; \(Self.example)"
        )
        return []
      }
      host = value.holding(keys: [
        "name": value.holding(name ?? Self.name(of: login)), "ssh": value,
      ])
    } else if value["ssh"] == nil, let address = value["address"] {
      host["ssh"] = value.holding(keys: [
        "address": address, "port": value["port"], "user": value["user"],
      ])
      for key in ["address", "port", "user"] { host[key] = nil }
    }
    if host["name"] == nil, let name { host["name"] = value.holding(name) }
    if host["group"] == nil, let group { host["group"] = value.holding(group) }
    return [host]
  }

  /// Derives a name from the address, because an index-based name would move to another machine
  /// when a host is removed.
  static func name(of login: SSHSpec) -> String {
    var name: String = login.address.lowercased()
    if let address = IPAddress(name) {
      name = "ip-" + address.description.map { ".:".contains($0) ? "-" : "\($0)" }.joined()
      if name.hasSuffix("-") { name += "0" }
    }
    guard let port = login.port, port != 22 else { return name }
    return "\(name)-\(port)"
  }

  /// Converts the port to a number: Terraform turns all values of a map into strings if one is a
  /// string.
  private static func withNumericPort(_ host: YAMLNode) -> YAMLNode {
    guard let port = host["ssh"]?["port"], let number = Ports.number(port.text ?? "") else {
      return host
    }
    var host: YAMLNode = host
    host["ssh"]?["port"] = port.holding("\(number)", .plain)
    return host
  }
}
