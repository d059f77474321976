// SPDX-License-Identifier: Apache-2.0

import Essentials
import Operations

/// Packs files without tar, because the simulated clock does not wait for another process.
struct SimulatedArchiver: Archiver {
  func pack(_ names: [String], in directory: String, to archive: String) throws {
    var files: [String: Data] = [:]
    for name in names {
      let inner: [String] =
        (try? FileManager.default.subpathsOfDirectory(atPath: "\(directory)/\(name)")) ?? []
      for path in [name] + inner.map({ "\(name)/\($0)" }) {
        files[path] = FileManager.default.contents(atPath: "\(directory)/\(path)")
      }
    }
    try JSONEncoder().encode(files).write(to: URL(filePath: archive))
  }

  func unpack(_ archive: String, into directory: String) throws {
    let bytes: Data = try Data(contentsOf: URL(filePath: archive))
    for (path, content) in try JSONDecoder().decode([String: Data].self, from: bytes) {
      let file: URL = URL(filePath: "\(directory)/\(path)")
      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(),
        withIntermediateDirectories: true
      )
      try content.write(to: file)
    }
  }
}
