// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The files of format 0, in which a directory had one JSON file for each kind of record.
///
/// They count only while there is no `state.json`. The first write creates it, and removes them.
struct LegacyState {
  let path: String

  private static let names: [String] = [
    "hosts.json", "pod-subnets.json", "other-nodes.json", "etcd-members.json", "node-marks.json",
    "eks.json", "checks.json",
  ]

  /// Whether the files are no data, but the placeholders that formats 1 and 2 had beside their
  /// record.
  var isPlaceholder: Bool {
    let bytes: Data = FileManager.default.contents(atPath: "\(path)/hosts.json") ?? Data()
    return String(decoding: bytes, as: UTF8.self).contains(#"Kubewright: see state.json"}]"#)
  }

  /// Returns the record from the directory's format 0 files; nil if there are none.
  /// - Throws: `Failure` (`state`) if a file is damaged.
  func record() throws -> StateRecord? {
    var files: [String: JSONValue] = [:]
    for name in Self.names {
      let file: String = "\(path)/\(name)"
      guard let bytes = try JSONRecord.bytes(of: file) else { continue }
      files[name] = try JSONRecord.value(of: bytes, in: file)
    }
    guard !files.isEmpty else { return nil }
    let journal: [JSONValue] = Journal.recent(in: path).map { entry -> JSONValue in
      var fields: [String: JSONValue] = ["event": .string(entry.event)]
      fields["stage"] = entry.stage.map(JSONValue.string)
      fields["host"] = entry.host.map(JSONValue.string)
      return .object(fields)
    }
    files["journal"] = .array(journal)
    let current: JSONValue = Migrations.record(.object(files), from: 0)
    return try JSONRecord.decode(StateRecord.self, from: Data(current.encoded), of: path)
  }

  /// Removes the files, after `state.json` has their content.
  func remove() {
    for name in Self.names { unlink("\(path)/\(name)") }
  }
}
