// SPDX-License-Identifier: Apache-2.0

import Transport
import Values

/// A host with prepared answers, so that a test can make any step fail.
struct ScriptedTransport: Transport {
  let host: String
  let answer: @Sendable (String) async throws -> ScriptResult
  let record: Recording
  var uploadFailure: Failure?
  /// Runs during each upload, and may report its progress.
  var uploading: @Sendable (@Sendable (Int) async -> Void) async throws -> Void = { _ in }

  init(
    host: String,
    record: Recording = Recording(),
    answer: @escaping @Sendable (String) async throws -> ScriptResult = { _ in .succeeded }
  ) {
    self.host = host
    self.record = record
    self.answer = answer
  }

  func run(
    script: String,
    deadline: Duration,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    await record.add("\(host) run")
    let result = try await answer(script)
    for line in result.standardOutput.split(separator: "\n") { await onLine(String(line)) }
    return result
  }

  func stream(script: String, _ data: ScriptData, deadline: Duration) async throws -> ScriptResult {
    throw Failure(.internalError, host: host, "this host has no volumes")
  }

  func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: FileMode,
    onProgress: @Sendable (Int) async -> Void
  ) async throws {
    await record.add("\(host) upload \(digest.short)")
    if let uploadFailure { throw uploadFailure }
    try await uploading(onProgress)
  }

  func forward(to address: String, port: Int) async throws -> Int { port }

  func privateForward(to address: String, port: Int) async throws -> String? { "/nonexistent" }

  func close() async {
    await record.enter()
    for _ in 0..<5 { await Task.yield() }
    await record.add("\(host) close")
    await record.leave()
  }
}

extension ScriptResult {
  static let succeeded = ScriptResult(exitCode: 0, standardOutput: "", standardError: "")
}

/// The requests to the hosts, in order.
actor Recording {
  private(set) var entries: [String] = []
  private(set) var atOnce = 0
  private(set) var mostAtOnce = 0

  func add(_ entry: String) { entries.append(entry) }

  func enter() {
    atOnce += 1
    mostAtOnce = max(mostAtOnce, atOnce)
  }

  func leave() { atOnce -= 1 }
}
