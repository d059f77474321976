// SPDX-License-Identifier: Apache-2.0

import FoundationEssentials
import TestSupport
import Transport
import Values

/// A host that runs scripts on this machine, with `folder` in place of the folders `moved`.
struct FolderHost: Transport {
  let host = "one"
  let moved: [String]
  let folder: String

  private func here(_ text: String) -> String {
    moved.reduce(text) { $0.replacing($1, with: folder) }
  }

  func run(
    script: String,
    deadline: Duration,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    let result = try await Command.run("sh", "-c", here(script))
    return ScriptResult(
      exitCode: result.exitCode,
      standardOutput: result.output,
      standardError: result.error
    )
  }

  func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: FileMode,
    onProgress: @Sendable (Int) async -> Void
  ) async throws {
    try FileManager.default.copyItem(atPath: file, toPath: here(path))
  }

  func forward(to address: String, port: Int) async throws -> Int { port }
  func privateForward(to address: String, port: Int) async throws -> String? { nil }

  func close() async {}
}
