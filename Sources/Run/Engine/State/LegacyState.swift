// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The files of format 0, in which a directory had one JSON file for each kind of record.
///
/// Reading changes nothing. The first write creates `state.json`, and then retires the old files.
/// Until then the old files are authoritative, so both old and new Kubewright versions can continue
/// after an interruption.
struct LegacyState {
  let path: String

  /// Deliberately invalid files that stop Kubewright versions with format 0 from using the
  /// directory.
  ///
  /// Those versions would mistake missing files for a new cluster. They fail to decode these files
  /// instead, and their error quotes the `moved` message. `isRetired` compares the exact bytes, so
  /// the contents must never change.
  private static let barriers = [
    ("hosts.json", #"[{"name": "", "ssh": {"address": ""}, "nodeIP": "\#(moved)"}]"# + "\n"),
    ("pod-subnets.json", #"{"": "\#(moved)"}"# + "\n"),
  ]
  private static let moved = "keep this file, and install a newer Kubewright: see state.json"
  private static let others = [
    "other-nodes.json", "etcd-members.json", "node-marks.json", "eks.json", "checks.json",
  ]

  var isRetired: Bool {
    Self.barriers.contains {
      FileManager.default.contents(atPath: "\(path)/\($0)") == Data($1.utf8)
    }
  }

  /// Returns the record from the directory's format 0 files; nil if there are none.
  /// - Throws: `Failure` (`state`) if a file is damaged.
  func record() throws -> StateRecord? {
    let names = Self.barriers.map(\.0) + Self.others
    guard !isRetired, names.contains(where: { access("\(path)/\($0)", F_OK) == 0 }) else {
      return nil
    }
    var files: [String: JSONValue] = [:]
    for name in names {
      let file: String = "\(path)/\(name)"
      guard let bytes = try JSONRecord.bytes(of: file) else { continue }
      files[name] = try JSONRecord.value(of: bytes, in: file)
    }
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

  /// Replaces the previous files, after `state.json` has their content.
  func retire() throws {
    for (name, text) in Self.barriers {
      try AtomicFile.update("\(path)/\(name)", to: Array(text.utf8))
    }
    for name in Self.others { unlink("\(path)/\(name)") }
  }
}
