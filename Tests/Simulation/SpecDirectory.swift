// SPDX-License-Identifier: Apache-2.0

import Essentials
import Synchronization

/// The files that the spec names.
///
/// The copies of a play share them, so that their specs are equal. They run one after the other.
final class SpecDirectory: Sendable {
  private let directory: String
  private let written = Mutex<[String: Int]>([:])

  init(_ directory: String) {
    self.directory = directory
  }

  /// The source of the hosts' files.
  var file: String { "\(directory)/file" }
  var applications: String { "\(directory)/applications.yaml" }
  var values: String { "\(directory)/values.yaml" }

  func path(of manifest: SimulatedManifest) -> String { "\(directory)/\(manifest).yaml" }

  /// Gives the files the contents of `settings`.
  func write(_ settings: Settings) {
    for (manifest, revision) in settings.manifests {
      write(revision, to: path(of: manifest), manifest.text)
    }
    write(settings.hasApplications ? 1 : nil, to: applications) { _ in World.applications }
    write(settings.chart, to: values) { "revision: \($0)\n" }
    write(settings.files, to: file) { "# revision \($0)\n" }
  }

  private func write(_ revision: Int?, to path: String, _ text: (Int) -> String) {
    guard let revision, written.withLock({ $0.updateValue(revision, forKey: path) }) != revision
    else { return }
    let file = URL(filePath: path)
    try? FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(),
      withIntermediateDirectories: true
    )
    try? Data(text(revision).utf8).write(to: file)
  }
}
