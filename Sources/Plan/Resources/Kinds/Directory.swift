// SPDX-License-Identifier: Apache-2.0

package import Values

/// A directory; its contents belong to Kubewright only if they are resources themselves.
package struct Directory: Sendable, Equatable {
  package var path: String
  package var mode: FileMode
  package var owner: String
  package var group: String
  package var reason: String
  /// Whether `reset` removes the contents too, such as data and caches.
  ///
  /// A directory that had contents before Kubewright always stays.
  package var ownsContents: Bool

  package init(
    path: String,
    mode: FileMode = 0o755,
    owner: String = "root",
    group: String = "root",
    ownsContents: Bool = false,
    reason: String
  ) {
    self.path = path
    self.mode = mode
    self.owner = owner
    self.group = group
    self.ownsContents = ownsContents
    self.reason = reason
  }
}

extension Directory: HostResource {
  package static let kind = "directory"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var prior: PriorState { .directory(path) }
  package var manifestFields: [String] { ownsContents ? ["contents=ours"] : [] }
  package var fingerprint: Digest { Digest(of: "\(path)\0\(mode)\0\(owner):\(group)") }

  package func observe(as label: String, in script: inout ObservationScript) {
    // The trailing `/.` makes `stat` follow a symlink that the machine's owner may have created.
    script.stat(label, path + "/.")
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let contents = ownsContents ? ", reset removes its contents" : ""
    guard observed.exists else {
      return change(.create, "mode \(mode), \(owner):\(group)\(contents)")
    }
    var differences = Differences()
    differences.compare(observed, mode: mode, owner: owner, group: group)
    guard differences.isEmpty else { return change(.update, differences.summary) }
    // `reset` removes the contents only if the manifest lists the directory.
    return ownsContents && context.entry == nil ? change(.update, "recorded for reset") : nil
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "directory \(Shell.command([path, mode.description, "\(owner):\(group)"])) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    let words = [
      entry.id.name, entry["contents"] == "ours" ? "ours" : "-", entry["@prior"] ?? "N",
      entry["@made"] ?? "0", entry["@was"] ?? "",
    ]
    return "leave_directory \(Shell.command(words)) || return 1\n"
  }

  /// Whether `removal` deletes what the directory holds.
  package static func removesContents(of entry: ManifestEntry) -> Bool {
    entry["contents"] == "ours" && entry["@prior"] != "D"
  }

  static let unmounting = Shell.library(PackageResources.mounts_sh)

  package static let functions = [
    ManagedPath.functions, unmounting, Shell.library(PackageResources.directories_sh),
  ]
}
