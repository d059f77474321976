// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Facts
import Platform
import Synchronization
import Values

/// Where a state directory keeps its record and the hosts' facts; simulations keep them in memory.
package protocol RecordStore: Sendable {
  func read() throws -> StateRecord
  func update(_ change: (inout StateRecord) throws -> Void) throws
  func facts() throws -> [String: HostFacts]
  func record(_ facts: HostFacts, of host: String) throws
  func removeFacts(of host: String)
}

/// `state.json` and `facts/`.
final class RecordFiles: RecordStore {
  private let path: String
  private let factsPath: String
  /// A cache of the decoded file, because runs read it often and large records decode slowly.
  private let last = Mutex<(bytes: Data, record: StateRecord)?>(nil)
  private let writer = Mutex(())

  init(in path: String, factsIn other: String? = nil) {
    self.path = path
    factsPath = (other ?? path) + "/facts"
  }

  private var file: String { path + "/state.json" }
  /// An empty file that tells a lost record from that of a new cluster.
  private var marker: String { path + "/state.written" }

  func read() throws -> StateRecord {
    guard let bytes = try JSONRecord.bytes(of: file) else {
      let previous = LegacyState(path: path)
      guard PathKind(at: marker) == nil, !previous.isPlaceholder else {
        throw Failure(.state, "\(file) is missing", remedy: JSONRecord.remedy)
      }
      return try previous.record() ?? StateRecord()
    }
    if let last = last.withLock({ $0 }), last.bytes == bytes { return last.record }
    let record = try StateRecord(bytes, of: file)
    last.withLock { $0 = (bytes, record) }
    return record
  }

  func update(_ change: (inout StateRecord) throws -> Void) throws {
    try writer.withLock { _ in
      var record = try read()
      try change(&record)
      let bytes = try JSONRecord.encode(record)
      try AtomicFile.update(file, to: bytes)
      last.withLock { $0 = (Data(bytes), record) }
      try AtomicFile.update(marker, to: [])
      LegacyState(path: path).remove()
    }
  }

  func facts() throws -> [String: HostFacts] {
    let names: [String] = try DirectoryListing.names(in: factsPath)
    var facts: [String: HostFacts] = [:]
    for name in names where name.hasSuffix(".json") {
      facts[String(name.dropLast(5))] = try JSONRecord.read("\(factsPath)/\(name)")
    }
    return facts
  }

  func removeFacts(of host: String) { unlink("\(factsPath)/\(host).json") }

  func record(_ facts: HostFacts, of host: String) throws {
    let file = "\(factsPath)/\(host).json"
    // Skip the write if only the free space has changed slightly. It differs in nearly every run,
    // and each write syncs to disk twice.
    let recorded: HostFacts? = try? JSONRecord.read(file)
    if var known = recorded, known.freeMiB >= 1024, known.freeMiB / 1024 == facts.freeMiB / 1024 {
      known.freeMiB = facts.freeMiB
      if known == facts { return }
    }
    try AtomicFile.update(file, to: JSONRecord.encode(facts))
  }
}

/// Reads and writes the JSON files of a state directory.
enum JSONRecord {
  static let remedy =
    "put back a copy of it; or move the state directory aside, and run `kubewright state pull` or "
    + "`kubewright restore BACKUP --keys-only`"

  /// nil if there is no such file.
  static func bytes(of file: String) throws -> Data? {
    guard access(file, F_OK) == 0 || errno == EACCES else { return nil }
    do {
      return try Data(contentsOf: URL(filePath: file))
    } catch {
      let why = Failure.reason(of: error)
      throw Failure(.state, "cannot read \(file)", why: why, remedy: "correct its permissions")
    }
  }

  static func read<Value: Decodable>(_ file: String) throws -> Value? {
    try bytes(of: file).map { try decode(Value.self, from: $0, of: file) }
  }

  static func decode<Value: Decodable>(_: Value.Type, from bytes: Data, of file: String) throws
    -> Value
  {
    do {
      return try JSONDecoder().decode(Value.self, from: bytes)
    } catch {
      throw Failure(.state, "\(file) is damaged", why: Failure.reason(of: error), remedy: remedy)
    }
  }

  static func value(of bytes: Data, in file: String) throws -> JSONValue {
    guard let value = JSONValue.parse(Array(bytes)) else {
      throw Failure(.state, "\(file) is damaged", why: "it is not valid JSON", remedy: remedy)
    }
    return value
  }

  static func encode(_ value: some Encodable) throws -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    return try Array(encoder.encode(value)) + [10]
  }
}

extension AtomicFile {
  /// Writes a file with mode 0600, unless its content is unchanged.
  static func update(_ file: String, to bytes: [UInt8]) throws {
    if FileManager.default.contents(atPath: file) != Data(bytes) { try write(bytes, to: file) }
  }
}
