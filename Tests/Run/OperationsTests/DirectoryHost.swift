// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import Transport
import Values

/// A host that runs scripts on this machine, with `directory` in place of the directories `moved`.
///
/// It takes no new script while that directory has the file `down`.
struct DirectoryHost: Transport {
  let host = "one"
  let moved: [String]
  let directory: String

  private func here(_ text: String) -> String {
    moved.reduce(text) { $0.replacing($1, with: directory) }
      .replacing("/run/kubewright-operator", with: "\(directory)/run")
  }

  func run(
    script: String,
    deadline: Duration,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    while FileManager.default.fileExists(atPath: "\(directory)/silent") {
      try await Task.sleep(for: .milliseconds(50))
    }
    if FileManager.default.fileExists(atPath: "\(directory)/down") {
      throw Failure(.unreachable, "no route")
    }
    let scratch = try Scratch()
    defer { scratch.remove() }
    let file = try scratch.write("", to: "output")
    let result = try await withThrowingTaskGroup(of: Command.Result?.self) {
      group -> Command.Result in
      group.addTask {
        try await Command.run("sh", "-c", "exec >\(Shell.quote(file))\n" + here(script))
      }
      defer { group.cancelAll() }
      var seen = 0
      while true {
        group.addTask {
          try await Task.sleep(for: .milliseconds(50))
          return nil
        }
        if case let result?? = try await group.next() { return result }
        let lines = try scratch.text(of: "output").split(separator: "\n")
        for line in lines.dropFirst(seen) { await onLine(String(line)) }
        seen = lines.count
      }
    }
    return ScriptResult(
      exitCode: result.exitCode,
      standardOutput: try scratch.text(of: "output"),
      standardError: result.error
    )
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
    try FileManager.default.copyItem(atPath: file, toPath: here(path))
  }

  func forward(to address: String, port: Int) async throws -> Int { port }
  func privateForward(to address: String, port: Int) async throws -> String? { nil }

  func close() async {}
}
