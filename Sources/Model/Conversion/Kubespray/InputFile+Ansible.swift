// SPDX-License-Identifier: Apache-2.0

import Spec
package import Values
import YAML

/// Classifies the files in an inventory directory.
extension InputFile {
  package static let variableDirectories = ["group_vars", "host_vars"]

  /// Whether the file is an inventory with kubespray's groups, which Ansible must read first.
  package var isKubesprayInventory: Bool {
    let name = pathInDirectory ?? ""
    let group =
      /(?m)^[ \t]*\[kube[-_](?:node|control_plane|master)(?::children)?\]|\bkube[-_](?:node|control_plane)["']?:\s/
    return !name.contains("/") && (mayBeYAML || name.hasSuffix(".ini") || !name.contains("."))
      && text.contains(group.wordBoundaryKind(.simple)) && listing == nil && !has(group: "")
  }

  /// Whether the file is the output of `ansible-inventory --list`, with hosts in kubespray's
  /// groups.
  package var listsKubesprayHosts: Bool {
    listing?.hosts.contains { !KubesprayCluster.roles(of: $0).isEmpty } == true
  }

  /// Whether the file has variables of a group or a host, and is not encrypted.
  package var hasPlainVariables: Bool { owner != nil && !text.hasPrefix("$ANSIBLE_VAULT") }

  /// The error for a limit in docs/limits.md that the file's YAML or JSON exceeds.
  package var exceededLimit: Diagnostic? {
    do throws(YAMLError) {
      _ = try YAMLReader(text, file: path)
      return nil
    } catch {
      return error.diagnostic.isAboutALimit ? error.diagnostic : nil
    }
  }

  var listing: AnsibleInventory? {
    guard text.contains("hostvars"), let root = try? yaml().first else { return nil }
    return AnsibleInventory(root)
  }

  /// Whether the user passed the file in addition to an inventory, as for
  /// `ansible-playbook -e @FILE`.
  var hasExtraVariables: Bool {
    pathInDirectory == nil && listing == nil && !isKubesprayInventory && !variables.isEmpty
      && !has(group: "")
  }

  /// Whether Ansible skips the file, because a directory of variables has the same name.
  func isHidden(among files: [InputFile]) -> Bool {
    func depth(_ file: InputFile) -> Int {
      (file.pathInDirectory ?? "").split(separator: "/").count
    }
    return depth(self) == 2 && files.contains { depth($0) > 2 && $0.owner == owner }
  }

  /// The group or host whose variables the file has.
  var owner: AnsibleVariables.Owner? {
    if hasExtraVariables { return .group("all") }
    let parts = (pathInDirectory ?? "").split(separator: "/").map { String($0) }
    guard parts.count > 1, Self.variableDirectories.contains(parts[0]) else { return nil }
    // In the directory of a group, Ansible skips files such as all.yml.bak.
    guard parts.count == 2 || mayBeYAML || parts.last?.contains(".") == false else { return nil }
    let name = parts[1].replacing(/\.(?:ya?ml|json)$/, with: "")
    return parts[0] == "group_vars" ? .group(name) : .host(name)
  }

  /// The file's variables; Ansible allows duplicates in a file.
  var variables: [YAMLEntry] {
    do {
      var reader = try YAMLReader(text, file: path, keepsDuplicates: true)
      return try reader.next()?.entries ?? []
    } catch {
      return []
    }
  }
}
