// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The names of the store's files, relative to its directory.
enum PKIPath {
  static let serviceAccountKey = "service-account.key"
  static let encryption = "encryption"
  static let directories = ["", "authorities", "keys", "certs", "csr", encryption]

  static func key(_ name: AuthorityName) -> String { "authorities/\(name.rawValue).key" }
  static func certificate(_ name: AuthorityName) -> String { "authorities/\(name.rawValue).crt" }
  static func key(_ name: LeafName) -> String { "keys/\(name).key" }
  static func certificate(_ name: LeafName) -> String { "certs/\(name).crt" }
  static func signingRequest(_ name: LeafName) -> String { "csr/\(name).csr" }
}

/// A file to be written.
struct NewFile: Sendable, Equatable {
  var path: String
  var bytes: [UInt8]
  var mode: FileMode

  static func secret(_ path: String, _ secret: Sensitive) -> Self {
    Self(path: path, bytes: secret.reveal(), mode: 0o600)
  }

  static func open(_ path: String, _ text: String) -> Self {
    Self(path: path, bytes: Array(text.utf8), mode: 0o644)
  }
}

/// Reads and writes the store's directory.
///
/// A file is renamed into place after its content is on disk, so an interrupted run leaves no
/// incomplete files except temporary ones.
struct PKIFiles: Sendable {
  let root: String

  /// The file size limit; keys and certificates are much smaller.
  private static let largest = 65_536

  func absolute(_ path: String) -> String { path.isEmpty ? root : "\(root)/\(path)" }

  /// Returns the content of a regular file, or nil if it does not exist.
  /// - Throws: `Failure` (`state`) if it cannot be read or is too large.
  func read(_ path: String) throws -> [UInt8]? {
    try Self.read(absolute(path))
  }

  /// Reads a file in a directory that the spec names, which may be encrypted.
  static func readNamed(_ path: String) throws -> [UInt8]? {
    try read(path).map { try SpecFile(stored: $0, path: path, what: "file").bytes }
  }

  /// Reads a regular file at any local path; returns nil if it does not exist.
  static func read(_ path: String) throws -> [UInt8]? {
    func failed(_ why: String) -> Failure {
      Failure(
        .state,
        "cannot read \(path)",
        why: why,
        remedy: "correct its permissions, or restore it from a backup"
      )
    }
    // O_NONBLOCK: opening a pipe must not block.
    let descriptor = Platform.open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else {
      if errno == ENOENT { return nil }
      throw failed(String(cString: strerror(errno)))
    }
    defer { close(descriptor) }
    // Pipes and sockets cannot seek, and a directory's end is beyond the limit.
    let size = lseek(descriptor, 0, SEEK_END)
    guard size >= 0, lseek(descriptor, 0, SEEK_SET) == 0 else {
      throw failed("it is not a regular file")
    }
    guard size <= largest else {
      throw failed("it is larger than \(largest) bytes")
    }
    var bytes = [UInt8](repeating: 0, count: Int(size))
    var length = 0
    while length < bytes.count {
      let count = bytes.withUnsafeMutableBytes {
        Platform.read(descriptor, $0.baseAddress?.advanced(by: length), $0.count - length)
      }
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw failed(String(cString: strerror(errno))) }
      if count == 0 { break }
      length += count
    }
    return Array(bytes.prefix(length))
  }

  /// Returns the sorted names in a directory; none if it does not exist.
  func names(in directory: String) throws -> [String] {
    try DirectoryListing.names(in: absolute(directory))
  }

  /// Creates the directories, restores the modes of directories and keys, and removes temporary files.
  func prepare() throws {
    for directory in PKIPath.directories {
      let path = absolute(directory)
      if mkdir(path, 0o700) != 0 {
        guard errno == EEXIST else { throw failure("create", path) }
      }
      StateOwner.keep(path)
      guard chmod(path, 0o700) == 0 else { throw failure("set the mode of", path) }
      for name in try names(in: directory) {
        if name.hasSuffix(".tmp") {
          guard unlink("\(path)/\(name)") == 0 else { throw failure("remove", "\(path)/\(name)") }
        } else if name.hasSuffix(".key") || name.hasSuffix(".retired") {
          guard chmod("\(path)/\(name)", 0o600) == 0 else {
            throw failure("set the mode of", "\(path)/\(name)")
          }
        }
      }
    }
  }

  /// Writes all files, then renames them to their final names in this order.
  /// - Throws: `Failure` (`state`).
  func commit(_ files: [NewFile]) throws {
    try AtomicFile.write(files.map { (absolute($0.path), $0.bytes, $0.mode) })
  }

  private func failure(_ what: String, _ path: String) -> Failure {
    Failure(
      .state,
      "cannot \(what) \(path)",
      why: String(cString: strerror(errno)),
      remedy: "free some space, or correct the permissions of \(root)"
    )
  }
}
