// SPDX-License-Identifier: Apache-2.0

import Essentials
import SystemPackage
package import Values

/// The disks of this machine.
package enum Disk {
  /// Enough for some copies of a state directory.
  private static let room: (bytes: Double, files: Double) = (8 * 1024 * 1024, 512)

  /// Whether this user may write to `directory`, and its disk is not full.
  package static func acceptsFiles(in directory: String) -> Bool {
    var disk = statvfs()
    guard access(directory, W_OK) == 0, statvfs(directory, &disk) == 0 else { return false }
    // A file system without a limit reports a total of zero.
    return (disk.f_blocks == 0 || Double(disk.f_bavail) * Double(disk.f_frsize) >= room.bytes)
      && (disk.f_files == 0 || Double(disk.f_favail) >= room.files)
  }

  /// Returns the room that this user has for a new file at `path`; nil if the disk does not say.
  package static func freeSpace(beside path: String) -> DataSize? {
    var disk = statvfs()
    guard statvfs(path.parentDirectory, &disk) == 0, disk.f_blocks != 0 else { return nil }
    return DataSize(kibibytes: Int(min(Double(disk.f_bavail) * Double(disk.f_frsize) / 1024, 1e15)))
  }

  /// Renames a file or a tree, so that a power cut leaves either all of it at `target`, or nothing.
  ///
  /// When this returns, an older copy may be deleted.
  package static func settle(_ source: String, at target: String) throws {
    try flushContent(of: source)
    guard rename(source, target) == 0 else { throw Errno(rawValue: errno) }
    try flush(target.parentDirectory)
  }

  /// Waits until a new file or tree would survive a power cut.
  package static func settle(_ path: String) throws {
    try flushContent(of: path)
    try flush(path.parentDirectory)
  }

  /// Starts to write a growing file to the disk, so that `settle` has little left to wait for.
  package static func startFlush(of descriptor: Int32) {
    #if os(Linux)
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    #endif
  }

  private static func flushContent(of path: String) throws {
    var status = stat()
    guard lstat(path, &status) == 0 else { throw Errno(rawValue: errno) }
    if status.st_mode & S_IFMT == S_IFDIR {
      for name in try FileManager.default.contentsOfDirectory(atPath: path) {
        try flushContent(of: "\(path)/\(name)")
      }
    }
    if [S_IFDIR, S_IFREG].contains(status.st_mode & S_IFMT) { try flush(path) }
  }

  /// Syncs the content of a file, or the names in a directory.
  static func flush(_ path: String) throws {
    let descriptor: FileDescriptor
    do { descriptor = try .open(path, .readOnly, options: .closeOnExec) } catch Errno
      .permissionDenied
    {
      // A directory for backups may allow only writing.
      return sync()
    }
    try descriptor.closeAfter {
      // Some file systems cannot sync directories.
      if fsync(descriptor.rawValue) != 0, errno != EINVAL { throw Errno(rawValue: errno) }
    }
  }
}
