// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts an inventory of kubespray, as `ansible-inventory --list` prints it.
///
/// Source of names and defaults: kubespray's roles after 2.31, and its samples since 2.12.
struct Kubespray: Tool {
  static let title = "kubespray"

  private let cluster: KubesprayCluster
  private let files: [InputFile]

  static func recognizes(_ files: [InputFile]) -> Bool {
    files.contains { $0.listsKubesprayHosts }
  }

  /// The listing repeats each variable for each host, so `AnsibleVariables` holds its content.
  static func documents(of file: InputFile) throws -> [YAMLNode]? {
    if file.owner != nil { return [] }
    guard let listing = file.listing else { return nil }
    if listing.hosts.isEmpty { return [] }
    guard listing.hosts.contains(where: { !KubesprayCluster.roles(of: $0).isEmpty }) else {
      return nil
    }
    return [YAMLNode(position: start(of: file), content: AnsibleVariables.null.content)]
  }

  init(documents: [Source], files: [InputFile]) throws {
    let paths = documents.map(\.position.file)
    guard documents.count == 1, let root = documents.first,
      let inventory = files.first(where: { $0.path == root.position.file })?.listing?
        .overriding(with: files.filter(\.hasExtraVariables).flatMap(\.variables))
    else {
      throw Failure(
        .invalidInput,
        "several inventories have hosts: \(paths.joined(separator: ", "))",
        remedy: "name one of them with --from"
      )
    }
    self.files = files
    cluster = KubesprayCluster(inventory, root: root, files: files)
  }

  /// `cluster_name` is the DNS domain.
  var name: Source? { nil }
  var version: Source? { cluster["kube_version"] }

  func convert(into draft: inout SpecDraft, choices: Conversion.Choices) throws {
    try choices.refuseLogins(for: cluster.root)
    warnOfMissingVariables(&draft)
    try KubesprayHosts(cluster: cluster).convert(&draft)
    forAllNodes(&draft, KubesprayNetwork(cluster: cluster).convert)
    KubesprayControlPlane(cluster: cluster).convert(&draft)
    KubesprayAddons(cluster: cluster).convert(&draft)
    forAllNodes(&draft, KubesprayRegistries(cluster: cluster).convert)
    KubesprayUnusedVariables(cluster: cluster).report(&draft)
  }

  /// Warns about the variables that `convert` applies cluster-wide although some nodes lack them.
  private func forAllNodes(_ draft: inout SpecDraft, _ convert: (inout SpecDraft) -> Void) {
    let before = draft.sourceSettings
    convert(&draft)
    let after = draft.sourceSettings
    let nodes = cluster.hosts.filter { KubesprayCluster.roles(of: $0) != [.etcd] }
    for variable in cluster.variables.all {
      guard
        variable.source.leaves.contains(where: { after.isSettled($0) && !before.isSettled($0) }),
        let other = nodes.first(where: { $0.variables[variable.name] == nil })
      else { continue }
      draft.warn(variable.source, "now applies to all hosts, including \(other.name)")
    }
  }

  private static func start(of file: InputFile) -> SourcePosition {
    SourcePosition(file: file.path, line: 1, column: 1)
  }

  private func warnOfMissingVariables(_ draft: inout SpecDraft) {
    if cluster.hosts.allSatisfy({ $0.groups.isDisjoint(with: KubesprayCluster.clusterGroups) }) {
      draft.warn(
        cluster.root,
        "this listing lacks the group k8s_cluster and its group_vars, because kubespray adds that "
          + "group only when it runs: convert the inventory's directory instead"
      )
    }
    let owners: Set<AnsibleVariables.Owner> = Set(
      cluster.inventory.hosts.flatMap(AnsibleVariables.owners)
    )
    for file in files {
      guard let owner = file.owner else { continue }
      let place = AnsibleVariables.place(SpecPath(), at: Self.start(of: file))
      if !file.hasPlainVariables {
        draft.sourceSettings.omit(place, "the file is encrypted with Ansible Vault")
      } else if file.isHidden(among: files) {
        guard !files.contains(where: { $0.hasExtraVariables && $0.text == file.text }) else {
          continue
        }
        draft.sourceSettings.omit(
          place,
          "Ansible skips the file, because a directory has the same name; if you pass the file "
            + "with -e, name it with another --from"
        )
      } else if !owners.contains(owner), !file.hasExtraVariables, !file.variables.isEmpty {
        draft.sourceSettings.omit(place, "the file applies to no host of the inventory")
      }
    }
  }
}
