// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Subprocess
import TestSupport
import Testing

/// Runs the built binary in a directory of its own.
struct CLIRunner {
  let directory: Scratch

  init() throws {
    directory = try Scratch()
  }

  struct Outcome {
    let code: Int32
    let output: String
    let errors: String
  }

  /// The binary is beside the test bundle, which is a directory on macOS and an executable on
  /// Linux.
  static var path: String {
    let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
    let argument = CommandLine.arguments.first { $0.contains(".xctest") } ?? own
    let place = argument.split(separator: "/").dropLast().prefix { !$0.hasSuffix(".xctest") }
      .joined(separator: "/")
    return "/\(place)/kubewright"
  }

  func callAsFunction(
    _ arguments: String...,
    environment: [String: String] = [:]
  ) async throws -> Outcome {
    // No test may reach a real site, and `init` asks one for the newest release.
    let offline: [String: String] = [
      "https_proxy": "http://127.0.0.1:1", "no_proxy": "127.0.0.1,localhost",
    ]
    let environment: [String: String] = offline.merging(environment) { $1 }
    let result = try await run(
      .path(SubprocessBridge.path(Self.path)),
      arguments: Arguments(arguments),
      environment: .inherit.updating(
        Dictionary(
          uniqueKeysWithValues: environment.map { (Environment.Key(stringLiteral: $0), $1) }
        )
      ),
      workingDirectory: SubprocessBridge.path(directory.path),
      output: .string(limit: 1 << 22),
      error: .string(limit: 1 << 22)
    )
    let code: Int32 =
      switch result.terminationStatus {
      case .exited(let code): code
      case .signaled(let signal): -signal
      }
    return Outcome(code: code, output: result.standardOutput, errors: result.standardError)
  }
}
