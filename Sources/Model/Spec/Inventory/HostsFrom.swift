// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The key `spec.hostsFrom`, which `SpecReader` replaces with the hosts of its file.
struct HostsFrom: Sendable {
  var file = ""
  /// The groups of an Ansible inventory; nil: those of `spec.groups`.
  var groups: [String]?
  /// The Terraform outputs; if empty, `OutputHosts` selects them.
  var outputs: [String] = []

  static let path = SpecPath("spec", "hostsFrom")

  static let codec = Codec<HostsFrom>.record(start: HostsFrom(), fields)

  private static let fields: [Field<HostsFrom>] = [
    .required("file", \.file, .path("a JSON file", example: "hosts.json"), change: .applied) {
      "A list of hosts in JSON, or what `terraform output -json` or `ansible-inventory --list` "
        + "prints; relative to this file."
    },
    .conditional(
      "output",
      \.outputs,
      .oneOrList(of: outputName),
      none: [],
      absent: "`hosts`, or [what fits](hosts.md#terraform)",
      change: .applied
    ) { "The output of Terraform that has the hosts." },
    .optional(
      "groups",
      \.groups,
      .distinct(inventoryGroup, minimum: 1),
      absent: "the names in `spec.groups`",
      change: .applied
    ) {
      "The groups of an Ansible inventory whose hosts belong to the cluster. A host gets the keys "
        + "of the first group that contains it and is in `spec.groups`."
    },
  ]

  private static let outputName = Codec<String>.word(
    "an output's name",
    example: "nodes",
    pattern: "^[A-Za-z_][A-Za-z0-9_-]*$"
  )

  private static let inventoryGroup = Codec<String>.word(
    "a group's name",
    example: "workers",
    pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*$"
  )

  /// Returns the list of hosts in the file's text; nil if it has errors.
  ///
  /// Hosts and their keys are sorted. The order of servers affects flags and files, so a generator
  /// that reorders its output would otherwise restart the servers.
  func hosts(
    in text: String,
    named name: String,
    for spec: YAMLNode,
    _ context: inout DecodingContext
  )
    -> YAMLNode?
  {
    let start = SourcePosition(file: name, line: 1, column: 1)
    guard let root = Self.json(text, at: start, &context) else { return nil }
    let hosts: [YAMLNode]
    if let inventory = AnsibleInventory(root) {
      hosts = InventoryHosts(listed: groups, spec: spec).of(inventory, at: start, &context)
      if !outputs.isEmpty {
        context.error(Self.path["output"], "is for Terraform, and \(name) is an Ansible inventory")
      }
    } else {
      hosts = OutputHosts(named: outputs, spec: spec).of(root, &context)
      if groups != nil {
        context.error(Self.path["groups"], "is for an Ansible inventory, and \(name) is not one")
      }
    }
    guard !context.hasErrors else { return nil }
    let sorted = hosts.sorted { ($0["name"]?.text ?? "") < ($1["name"]?.text ?? "") }
    return YAMLNode(position: start, content: .sequence(sorted.map(Self.withSortedKeys)))
  }

  /// Accepts only JSON: a truncated YAML list is still valid, and would remove hosts.
  private static func json(
    _ text: String,
    at start: SourcePosition,
    _ context: inout DecodingContext
  )
    -> YAMLNode?
  {
    let fault: Int? = JSONValue.offsetOfFault(in: Array(text.utf8))
    let isJSON: Bool = fault == nil
    let lines = text.utf8.prefix(fault ?? 0).split(
      separator: 0x0A,
      omittingEmptySubsequences: false
    )
    var position = SourcePosition(
      file: start.file,
      line: lines.count,
      column: (lines.last?.count ?? 0) + 1
    )
    var message =
      "the file is truncated, or is not JSON: write it again without comments and trailing commas, "
      + "or with `terraform output -json` or `ansible-inventory -i INVENTORY --list`"
    do throws(YAMLError) {
      let root = try YAMLReader.document(text, file: start.file)
      if let root, isJSON { return root }
      if root == nil {
        position = start
        message = "the file is empty: check the command that writes it"
      }
    } catch {
      position = error.diagnostic.position
      if isJSON || error.diagnostic.isAboutALimit { message = error.diagnostic.message }
      if message.contains(Limit.values.text) { message += "; \(AnsibleInventory.exportAdvice)" }
    }
    context.error(SpecPath(), at: position, message)
    return nil
  }

  private static func withSortedKeys(_ node: YAMLNode) -> YAMLNode {
    var node = node.mapChildren(withSortedKeys)
    if case .mapping(let entries) = node.content {
      node.content = .mapping(entries.sorted { $0.key < $1.key })
    }
    return node
  }
}
