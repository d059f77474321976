// SPDX-License-Identifier: Apache-2.0

import Values

/// The script that reads logs and the state of a host, and the files in its output.
struct HostDiagnosticsScript: Sendable {
  /// The boundary is random, so that no log line can be mistaken for the start of a file.
  private let boundary = "kubewright-file-\(UInt64.random(in: .min ... .max))"
  private let units: [String]
  private let range: LogRange

  init(units: [String], range: LogRange) {
    self.units = units
    self.range = range
  }

  var script: String {
    """
    boundary=\(boundary)
    units=\(Shell.quote(units.joined(separator: " ")))
    \(Shell.library(PackageResources.old_journal_sh))
    \(Shell.library(PackageResources.collect_sh))
    \(Shell.command(["collect"] + range.options))

    """
  }

  /// Returns the text of each file by its name; a name that could escape the directory is dropped.
  func parse(_ output: String) -> [String: String] {
    let start = Array("\(boundary) ".utf8)
    var files: [String: [UInt8]] = [:]
    var name: String?
    for line in Array(output.utf8).split(separator: 0x0A, omittingEmptySubsequences: false) {
      if line.starts(with: start) {
        let bytes = line.dropFirst(start.count)
        let isSafe =
          bytes.first?.isLetterOrDigit == true && bytes.count <= 100 && files.count < 100
          && bytes.allSatisfy { $0.isLetterOrDigit || "-._@".utf8.contains($0) }
        name = isSafe ? String(decoding: bytes, as: UTF8.self) : nil
      } else if let name {
        files[name, default: []] += line + [0x0A]
      }
    }
    // The script puts an empty line before each boundary.
    return files.mapValues { String(decoding: $0.dropLast(), as: UTF8.self) }
  }
}
