// SPDX-License-Identifier: Apache-2.0

package import Values

/// A tmpfs of a limited size, for a directory that would otherwise be on a switch's union root.
///
/// If the node already has pods, mounting ends them, because their mounts cannot move. An existing
/// mount keeps its size until the next reload: it may hold more, or its owner may have enlarged it.
package struct MemoryMount: Sendable, Equatable {
  /// What happens to the files that the directory has before the mount.
  package enum Contents: String, Sendable {
    /// They are copied into the new file system.
    case moved = "move"
    /// They are hidden; on a node with pods, all except Docker's volumes are deleted.
    case replaced = "replace"
  }

  package var path: String
  /// The source in the table of mounts.
  ///
  /// Old kubelets tell file systems apart by their source.
  package var source: String
  package var mebibytes: Int
  package var contents: Contents
  /// The units that must not run while the directory changes, in the order to stop them.
  package var users: [String]
  package var reason: String

  package init(
    path: String,
    source: String,
    mebibytes: Int,
    contents: Contents,
    users: [String],
    reason: String
  ) {
    self.path = path
    self.source = source
    self.mebibytes = mebibytes
    self.contents = contents
    self.users = users
    self.reason = reason
  }
}

extension MemoryMount: HostResource {
  package static let kind = "tmpfs"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var prior: PriorState { .directory(path) }
  package var manifestFields: [String] { ["source=\(source)"] }
  package var fingerprint: Digest { Digest(of: "\(path)\0\(source)") }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, path, source], to: "memory_mounts", definedBy: Self.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let size = "\(mebibytes) MiB of memory"
    guard observed["value"] != "mounted" else { return nil }
    guard observed["value"] == "pods" else { return change(.create, size) }
    var move = change(
      .update,
      "move from the root file system to \(size)"
        + (contents == .replaced ? ", without its images and containers" : "")
    )
    move.endsPods = true
    return move
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let words = [path, source, String(mebibytes), contents.rawValue] + users
    return "mount_memory \(Shell.command(words)) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    "unmount_memory \(Shell.command([entry.id.name, entry["source"] ?? "-"])) || return 1\n"
      + Directory.removal(of: entry)
  }

  private static let observing = Shell.library(PackageResources.observe_memory_mounts_sh)

  package static let functions =
    Directory.functions + ContainerImage.dockerFunctions + [
      Footprint.podUIDs, Shell.library(PackageResources.footprints_sh), observing,
      Shell.library(PackageResources.memory_mounts_sh),
    ]
}
