// SPDX-License-Identifier: Apache-2.0

package import Conversion
import Essentials
import Platform
import Values

/// The files that `adopt` puts beside the spec.
package struct AdoptedFiles {
  private let settings: ClusterAdoption
  private let directory: String

  /// `directory` is empty, or has a trailing slash.
  package init(of settings: ClusterAdoption, in directory: String) {
    self.settings = settings
    self.directory = directory
  }

  func requireFree() throws {
    for (file, text) in settings.files.sorted(by: { $0.key < $1.key })
    where FileManager.default.contents(atPath: directory + file) != Data(text.utf8) {
      try InitOperation.requireFree(
        directory + file,
        remedy: "name a file in another directory with --file"
      )
    }
  }

  /// - Throws: `Failure` (`state`).
  package func write() throws {
    guard !settings.files.isEmpty else { return }
    try Files.makeDirectory(directory + ClusterAdoption.directory)
    try AtomicFile.write(
      settings.files.map {
        (directory + $0, Array($1.utf8), settings.secrets.contains($0) ? 0o600 : 0o644)
      }
    )
  }
}
