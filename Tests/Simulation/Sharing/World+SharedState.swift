// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import Resources
import Transport
import Values

/// The directory /var/lib/kubewright/shared of a host.
struct SharedFiles: Equatable {
  var version: Int = 0
  /// The encrypted file of `version`.
  var content: Data?
  /// By path.
  var uploads: [String: Data] = [:]
}

/// The operators' locks, and what the invariants of shared state must remember.
struct SimulatedSharing {
  struct Lock: Equatable {
    let ticket: String
    /// The name of the operator's directory.
    let holder: String
  }

  let servers: [String]
  /// By host; a host loses its lock with its power.
  var locks: [String: Lock] = [:]
  var tickets: Int = 0
  /// The record in each uploaded file.
  var records: [Data: StateRecord] = [:]
  /// The highest version that a host has ever had, with its record.
  var newest: (version: Int, record: StateRecord)?
  /// The last version of each operator's directory.
  var directories: [String: Int] = [:]
  /// How often a server has lost power.
  var outages: Int = 0
  /// The version that all hosts report instead of their own, which keeps everybody from pulling.
  var falseVersion: Int?
}

/// What shared-state.sh does on a host.
extension World {
  private static let library: String = String(
    SharedStateScripts.version.dropLast("shared_version\n".count)
  )

  /// Returns the last line of a script of `SharedStateScripts`, as words; nil for other scripts.
  static func sharedStateCall(in script: String) -> [String]? {
    guard script.utf8.starts(with: library.utf8) else { return nil }
    let line = script.utf8.dropLast().reversed().prefix { $0 != 10 }.reversed()
    return String(decoding: line, as: UTF8.self).split(separator: " ").map {
      $0.filter { $0 != "'" }
    }
  }

  func runShared(
    _ call: [String],
    on name: String,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    try CrashInjector.requireLife()
    let files: SharedFiles = hosts[name]?.disk.shared ?? SharedFiles()
    let numbers: [Int] = call.compactMap { Int($0) }
    switch call[0] {
    case "shared_version": return Self.exit(0, "\(reportedVersion(on: name))\n")
    case "prepare_shared": return Self.exit(hosts[name]?.disk.cluster == nil ? 1 : 0)
    case "commit_shared": return try commit(call[3], as: numbers[1], after: numbers[0], on: name)
    case "print_shared":
      guard numbers == [files.version], let content = files.content else { return Self.exit(1) }
      return Self.exit(0, content.base64EncodedString() + "\n")
    case "hold_cluster": return try await hold(name, after: call[call.count - 1], onLine)
    case "lock_holder":
      if sharing?.locks[name] != nil {
        try await SerialScheduler.current?.sleep(exactly: .seconds(2))
      }
      guard let lock = sharing?.locks[name] else { return Self.exit(1, "\(files.version)\n") }
      return Self.exit(0, "\(files.version)\n\(lock.holder)\n")
    default: throw Failure(.internalError, "simulated hosts cannot run \(call[0])")
    }
  }

  func uploadShared(_ file: String, to path: String, on name: String) throws {
    try CrashInjector.pass()
    let bytes: Data = try Data(contentsOf: URL(filePath: file))
    hosts[name]?.disk.shared.uploads[path] = bytes
    sharing?.records[bytes] = try SimulatedOperator.current?.state.read()
  }

  private func commit(_ upload: String, as version: Int, after former: Int, on name: String) throws
    -> ScriptResult
  {
    try CrashInjector.pass()
    let content: Data? = hosts[name]?.disk.shared.uploads.removeValue(forKey: upload)
    guard hosts[name]?.disk.shared.version ?? 0 <= former else {
      return Self.exit(SharedStateScripts.conflictExitCode)
    }
    guard let content else { return Self.exit(1) }
    checkCommit(of: content, as: version)
    hosts[name]?.disk.shared = SharedFiles(version: version, content: content)
    if version >= sharing?.newest?.version ?? 0, let record = sharing?.records[content] {
      sharing?.newest = (version, record)
    }
    // The operator may be killed before the answer arrives.
    try CrashInjector.pass()
    return Self.exit(0)
  }

  private func hold(_ name: String, after former: String, _ onLine: (String) async -> Void)
    async throws -> ScriptResult
  {
    if let other = sharing?.locks[name], other.ticket != former {
      return Self.exit(HostScript.busyExitCode, other.holder + "\n")
    }
    sharing?.tickets += 1
    let lock: SimulatedSharing.Lock = SimulatedSharing.Lock(
      ticket: "\(sharing?.tickets ?? 0)",
      holder: SimulatedOperator.current?.name ?? ""
    )
    sharing?.locks[name] = lock
    defer { if sharing?.locks[name] == lock { sharing?.locks[name] = nil } }
    while sharing?.locks[name] == lock {
      try CrashInjector.requireLife()
      await onLine("held \(lock.ticket) \(reportedVersion(on: name))")
      try await SerialScheduler.current?.sleep(exactly: .seconds(1))
    }
    guard isReachable(name) else { throw Self.unreachable(name) }
    return Self.exit(0)
  }

  private func reportedVersion(on name: String) -> Int {
    sharing?.falseVersion ?? hosts[name]?.disk.shared.version ?? 0
  }

  private static func exit(_ code: Int32, _ output: String = "") -> ScriptResult {
    ScriptResult(exitCode: code, standardOutput: output, standardError: "")
  }
}
