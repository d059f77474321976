// SPDX-License-Identifier: Apache-2.0

package import Resources
import Values

/// The addresses and pod subnets of all nodes, which every host needs to reach new nodes.
///
/// A script installs the lists on hosts for which a run renders no desired state.
package enum NodeLists {
  private static let paths: [String] = [Layout.nodeList, Layout.podRoutes]

  /// Whether `id` is such a list; switches have them below another directory.
  package static func contains(_ id: ResourceID) -> Bool {
    paths.contains { id.name.hasSuffix($0) }
  }

  /// Whether every host gets this change when another host joins or leaves.
  package static func isUpdated(by change: Change) -> Bool {
    switch change.action {
    case .update:
      contains(change.id) || change.id == ResourceID(kind: ManagedBlock.kind, name: "/etc/hosts")
    case .reload: change.id.name == PodRoutes.unit
    default: false
    }
  }

  /// Returns the host's resources that depend on the set of nodes.
  package static func resources(among desired: [StagedResource]) -> Set<ResourceID> {
    var found: Set<ResourceID> = [ResourceID(kind: ManagedBlock.kind, name: "/etc/hosts")]
    for case .unit(let unit) in desired.map(\.resource) where unit.name == PodRoutes.unit {
      found.formUnion([unit.id] + unit.dependsOn)
    }
    return found
  }

  /// Returns a script that installs the lists among `desired`, the resources of other hosts.
  package static func script(from desired: [StagedResource]) -> String {
    var lines: [String] = ["set -e", Shell.library(PackageResources.share_list_sh)]
    for path in paths {
      for item in desired {
        guard case .file(let file) = item.resource, file.path.hasSuffix(path) else { continue }
        lines.append(
          Shell.command(["share_list", path, String(decoding: file.bytes, as: UTF8.self)])
        )
        break
      }
    }
    lines.append("systemctl reload-or-try-restart \(PodRoutes.unit)\n")
    return lines.joined(separator: "\n")
  }
}
