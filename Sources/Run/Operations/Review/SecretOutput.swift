// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Protects the file to which a shell has redirected a secret.
package enum SecretOutput {
  /// Makes the open file readable only by its owner, and makes git ignore it.
  ///
  /// It does nothing for a pipe or a terminal.
  /// - Returns: the path of the `.gitignore`, if the file had to be added there.
  /// - Throws: `Failure` (`state`) if the file cannot be protected.
  package static func protect(_ descriptor: Int32) async throws -> String? {
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    if status.st_mode & 0o077 != 0, fchmod(descriptor, status.st_mode & 0o700) != 0 {
      let why = String(cString: strerror(errno))
      throw Failure(
        .state,
        "cannot make the output file private, so it gets no key",
        why: why,
        remedy: "write to a file that you own"
      )
    }
    guard let path = RealPath.of(descriptor: descriptor), let slash = path.lastIndex(of: "/")
    else { return nil }
    let directory = String(path[..<slash])
    let name = String(path[slash...].dropFirst())
    guard let git = GitCheckout(containing: directory),
      let found = await git.unignoredFiles(at: name).first
    else { return nil }
    guard !found.isTracked else {
      throw Failure(
        .state,
        "git tracks \(path), so it gets no key",
        remedy: "write to another file, or run `git rm --cached \(Shell.quote(path))` first"
      )
    }
    try Checkout(ofSpec: path).ignore(file: name)
    return "\(directory)/.gitignore"
  }
}
