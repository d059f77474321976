// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values
import YAML

/// The spec that preserves a running cluster's behavior, and the changes that remain.
package struct ClusterAdoption: Sendable {
  /// The directory beside the spec for copies of host files, whose names come from the hosts.
  package static let directory: String = "adopted"

  /// The content of cluster.yaml.
  package let text: String
  /// The texts of the files that the spec names, by their paths beside it.
  package let files: [String: String]
  /// The `files` that must not be committed to git.
  package let secrets: [String]
  /// Warnings about behavior that the cluster loses.
  package let warnings: [String]
  /// The settings that change without affecting behavior.
  package let notes: [String]
  /// Errors for settings that the cluster needs but a spec cannot express.
  package let faults: [Failure]

  /// `outline` has the hosts, in the order of `hosts`, and their networks.
  package init(of hosts: [RunningHost], outline: ClusterSpec) {
    var adoptionDraft: AdoptionDraft = AdoptionDraft(outline)
    for (index, host) in hosts.enumerated() {
      let path: SpecPath = SpecDraft.hosts[index]
      for component in host.components {
        ComponentAdoption(component, on: host, at: index, in: outline).convert(&adoptionDraft)
      }
      guard !host.labels.isEmpty || !host.taints.isEmpty else { continue }
      let node: Source = adoptionDraft.document(
        "node",
        [
          "labels": .object(host.labels.mapValues(JSONValue.string)),
          "taints": .strings(host.taints),
        ],
        on: outline.hosts[index].name
      )
      for (key, label) in node["labels"]?.members ?? [] {
        adoptionDraft.draft.set(path["labels"][key], label.node.value, from: label)
      }
      for taint in node["taints"]?.items ?? [] {
        adoptionDraft.draft.add(path["taints"], taint.node.value, from: taint)
      }
      adoptionDraft.draft.emptyIsUnset(in: node)
    }
    let closed: JSONValue = adoptionDraft.close()
    let spec: JSONValue = Self.sharingFiles(closed, ofServers: adoptionDraft.serverFiles)
    files = adoptionDraft.files
    secrets = adoptionDraft.secrets.sorted()
    warnings = adoptionDraft.warnings
    notes = adoptionDraft.notes
    faults = adoptionDraft.faults
    let comments: [String] =
      ["Written by `kubewright adopt`. It keeps the cluster's behaviour."]
      + warnings.map { "After `up`, \($0)" }
    text =
      comments.map { "# \($0)\n" }.joined()
      + SpecText.text(
        name: outline.name,
        spec: SpecText.withDefaults(spec),
        comments: adoptionDraft.offers
      )
  }

  /// Shares files by role for new hosts: a worker gets the files common to all workers, never
  /// control plane files.
  private static func sharingFiles(_ spec: JSONValue, ofServers paths: Set<String>) -> JSONValue {
    func files(_ host: JSONValue) -> [JSONValue] { host["system"]?["files"]?.array ?? [] }
    func isOfServer(_ file: JSONValue) -> Bool { paths.contains(file["path"]?.string ?? "") }
    func system(_ files: [JSONValue]) -> JSONValue { ["system": ["files": .array(files)]] }
    let hosts: [JSONValue] = spec["hosts"]?.array ?? []
    guard let server = hosts.first(where: { files($0).contains(where: isOfServer) }) else {
      return spec
    }
    let nodes: [JSONValue] = hosts.filter { $0["roles"]?.array.contains("worker") == true }
    let common: [JSONValue] = files(nodes.first ?? [:]).filter { file in
      !isOfServer(file) && nodes.allSatisfy { files($0).contains(file) }
    }
    let grouped: [JSONValue] = hosts.map { host in
      let isServer: Bool = files(host).contains(where: isOfServer)
      let member: JSONValue = isServer ? host.merging(["group": "control-plane"]) : host
      guard files(host) == (isServer ? files(server) : common) else {
        return member.merging(system(files(host)))
      }
      let rest: JSONValue? = host["system"]?.merging(["files": .null])
      return member.merging(["system": rest?.entries.isEmpty == false ? ["files": .null] : .null])
    }
    return spec.merging([
      "hostDefaults": common.isEmpty ? .null : system(common),
      "groups": ["control-plane": system(files(server))], "hosts": .array(grouped),
    ])
  }
}
