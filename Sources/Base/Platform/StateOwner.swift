// SPDX-License-Identifier: Apache-2.0

import Essentials

/// Preserves the ownership of a state directory when root writes to it, from a timer or with sudo.
package enum StateOwner {
  /// Changes the owner of a root-owned file or directory at `path`, recursively, to the owner of
  /// its parent directory.
  ///
  /// Does nothing outside `.kubewright`. Skips symbolic and hard links, because their targets may
  /// belong elsewhere. Ignores errors, because a file system without owners does not restrict
  /// access.
  package static func keep(_ path: String) {
    guard path.split(separator: "/").dropLast().contains(".kubewright"), geteuid() == 0,
      let slash = path.lastIndex(of: "/")
    else { return }
    let directory = open(String(path[..<slash]), O_RDONLY | O_CLOEXEC)
    guard directory >= 0 else { return }
    defer { close(directory) }
    var owner = stat()
    guard fstat(directory, &owner) == 0, owner.st_uid != 0 else { return }
    give(String(path[path.index(after: slash)...]), in: directory, at: path, to: owner)
  }

  private static func give(_ name: String, in directory: Int32, at path: String, to owner: stat) {
    let file = openat(directory, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
    guard file >= 0 else { return }
    defer { close(file) }
    var status = stat()
    guard fstat(file, &status) == 0 else { return }
    let isDirectory = status.st_mode & S_IFMT == S_IFDIR
    if status.st_uid == 0, isDirectory || status.st_nlink == 1 {
      _ = fchown(file, owner.st_uid, owner.st_gid)
    }
    guard isDirectory else { return }
    for inner in (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? [] {
      give(inner, in: file, at: "\(path)/\(inner)", to: owner)
    }
  }
}
