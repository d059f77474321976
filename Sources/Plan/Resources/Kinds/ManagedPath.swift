// SPDX-License-Identifier: Apache-2.0

import Values

/// A path that Kubewright replaces atomically, and restores when the resource is removed.
struct ManagedPath {
  let path: String

  init(_ path: String) {
    self.path = path
  }

  private var parent: String {
    path.lastIndex(of: "/").map { String(path[..<$0]) } ?? ""
  }

  /// The temporary file.
  ///
  /// Its name is always the same, so that the next run removes what an interrupted one left. It is
  /// short, because file systems limit names.
  private var temporary: String { "\(parent)/.kubewright-\(Digest(of: path).short)" }

  /// The copy of the file that was there before Kubewright.
  var kept: String { "\(HostScript.stateDirectory)/prior/\(Digest(of: path).short)" }

  /// The directories with unit files; systemd must reload after changes there.
  private static let unitDirectories = [
    "/etc/systemd/system/", "/usr/lib/systemd/system/", "/lib/systemd/system/",
  ]

  private var isUnitFile: Bool { Self.unitDirectories.contains { path.hasPrefix($0) } }

  /// The statement that sets `$temp` to the name of a new file.
  var fresh: String { "fresh \(Shell.command([path, temporary])) || return 1\n" }

  /// Returns the statement that sets the mode and owner of `$temp`, and renames it.
  func place(mode: FileMode, owner: String, group: String) -> String {
    "place \(Shell.command([path, mode.description, "\(owner):\(group)"])) || return 1\n" + reload
  }

  var reload: String { isUnitFile ? "reload=1 outdated=1\n" : "" }

  /// Returns the statements that write a file; with `isHeld`, it keeps its temporary name until
  /// `placeHeld`.
  func write(
    _ bytes: [UInt8],
    mode: FileMode,
    owner: String,
    group: String,
    isHeld: Bool = false
  ) -> String {
    fresh + ShellContent.printing(bytes) + " >\"$temp\" || return 1\n"
      + (isHeld
        ? "store \(Shell.command([mode.description, "\(owner):\(group)"])) || return 1\n"
        : place(mode: mode, owner: owner, group: group))
  }

  var placeHeld: String {
    "temp=\(Shell.quote(temporary))\nplace_link \(Shell.quote(path)) || return 1\n"
  }

  func link(to target: String) -> String {
    fresh + "ln -s -- \(Shell.quote(target)) \"$temp\" || return 1\n"
      + "place_link \(Shell.quote(path)) || return 1\n" + reload
  }

  func removal(_ entry: ManifestEntry) -> String {
    let words = [path, temporary, kept, entry["@prior"] ?? "N", entry["@made"] ?? "0"]
    return "give_back \(Shell.command(words)) || return 1\n" + reload
  }

  static let functions = Shell.library(PackageResources.paths_sh)
}
