// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Resources
import Transport
import Values

/// How etcd's data is saved and restored.
///
/// Each save and each restore comes after a write that can be found again, its mark.
extension World {
  /// Where a host keeps its newest snapshot.
  static let snapshotPath = "\(EtcdSnapshots.directory)/etcd.db"
  private static let identityScript = EtcdDisk.script()

  /// Runs a script that reads releases, or saves or restores etcd; all others only explain errors.
  func run(_ script: String, on name: String) throws -> ScriptResult {
    guard let host = hosts[name] else { return Self.result(true) }
    if script == ImmutableHostSettings.installationScript {
      return ScriptResult(exitCode: 0, standardOutput: installation(on: host), standardError: "")
    }
    if script == Self.identityScript {
      return ScriptResult(exitCode: 0, standardOutput: identity(on: host), standardError: "")
    }
    if let result = try restore(script, on: name) { return result }
    for line in script.utf8.split(separator: 10).map(Substring.init) {
      let words = line.split(separator: " ").map(String.init)
      switch words[0] {
      case EtcdSnapshots.script:
        try count(name)
        guard host.runs("etcd"), let data = host.disk.member else { return Self.result(false) }
        hosts[name]?.disk.snapshots[Self.snapshotPath] = snapshots.count
        snapshots.append(etcds[data.cluster])
      case "print_files": return host.printFiles(words.dropFirst())
      default: continue
      }
    }
    return Self.result(true)
  }

  private static func result(_ succeeded: Bool) -> ScriptResult {
    ScriptResult(exitCode: succeeded ? 0 : 1, standardOutput: "", standardError: "")
  }

  /// Returns the member's database as etcd sends it.
  func sendSnapshot(of cluster: Int) -> JSONValue {
    snapshots.append(etcds[cluster])
    let content = Array("snapshot \(snapshots.count - 1)".utf8)
    let end = Hex.decode(Digest(of: content).hex.utf8) ?? []
    return ["result": ["blob": .string(Data(content + end).base64EncodedString())]]
  }

  func upload(_ file: String, to path: String, on name: String) throws {
    if path.hasSuffix(".upload") { return try uploadShared(file, to: path, on: name) }
    try CrashInjector.pass()
    hosts[name]?.disk.snapshots[path] = Self.snapshot(in: file)
  }

  private static func snapshot(in file: String) -> Int? {
    let bytes = (try? Data(contentsOf: URL(filePath: file))) ?? Data()
    let words = String(decoding: bytes.dropLast(32), as: UTF8.self).split(separator: " ")
    return words.last.flatMap { Int($0) }
  }

  /// Checks that the `keys` of a backup decrypt the secrets of its snapshot `file`.
  func checkBackup(_ file: String, keys: [Int]) {
    guard let number = Self.snapshot(in: file) else { return violate(.backupsReadable, "no data") }
    let missing: Set<String> =
      Set(snapshots[number].secrets.values).subtracting(keys.map { "key\($0)" })
    if !missing.isEmpty { violate(.backupsReadable, "it lacks \(missing.sorted())") }
  }

  // MARK: Marks

  /// Writes a new mark to every cluster that accepts writes.
  func mark() {
    lastMark += 1
    for index in etcds.indices where hasMajority(index) { etcds[index].marks.insert(lastMark) }
  }

  /// The marks in the data that a host has; nil without data.
  func marks(on name: String, stoppedAt stamp: String? = nil) -> Set<Int>? {
    ownData(on: name, stoppedAt: stamp).map { etcds[$0.cluster].marks }
  }

  func snapshotMarks(on name: String) -> Set<Int>? {
    hosts[name]?.disk.snapshots[Self.snapshotPath].map { snapshots[$0].marks }
  }

  /// Checks that the members on these hosts are one cluster, which has all `marks`.
  func checkData(on members: [String], has marks: Set<Int>) {
    let clusters = Set(
      members.compactMap { name in
        hosts[name].flatMap { $0.runs("etcd") ? $0.disk.member?.cluster : nil }
      }
    )
    if clusters.count > 1 { violate(.oneEtcd, "there are \(clusters.count)") }
    for cluster in clusters where !etcds[cluster].marks.isSuperset(of: marks) {
      violate(.savedWritesReturn, "cluster \(cluster)")
    }
  }
}
