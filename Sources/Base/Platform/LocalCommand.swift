// SPDX-License-Identifier: Apache-2.0

import Subprocess
import Values

/// A command that runs on this machine.
package struct LocalCommand: Sendable, Equatable {
  /// The executable's name or path, and its arguments.
  package var words: [String]
  /// Changes to the inherited environment; nil removes a variable.
  package var environment: [String: String?]
  /// The working directory; nil for this process's.
  package var directory: String?
  /// Whether `outcome` protects the command from signals to this process's group.
  package var hasOwnSession: Bool = false

  package init(
    _ words: [String],
    environment: [String: String?] = [:],
    directory: String? = nil
  ) {
    self.words = words
    self.environment = environment
    self.directory = directory
  }

  package init(_ words: String...) {
    self.init(words)
  }

  package struct Outcome: Sendable {
    /// The exit code, or 128 plus the number of the signal that ended it, as in shells.
    package var exitCode: Int32
    package var output: String
    /// The last lines of standard error.
    package var error: String
  }

  /// How many lines of standard error are kept.
  private static let keptLines = 40
  /// The output limit in bytes; package lists are the longest output.
  private static let outputLimit = 64 << 20

  /// Runs the command with `input`, and returns its outcome for every exit code.
  ///
  /// Cancelling the task terminates the command. `takes` is called with each line of standard
  /// error; lines for which it returns true are omitted from the outcome.
  /// - Throws: `Failure` (`artifact`) if it cannot be started, `CancellationError`.
  package func outcome(
    input: String = "",
    takes: (String) async -> Bool = { _ in false }
  ) async throws -> Outcome {
    try await starting {
      let result = try await Subprocess.run(
        configuration,
        input: .string(input),
        output: .string(limit: Self.outputLimit),
        error: .sequence
      ) { try await Self.lastLines(of: $0.standardError, takes: takes) }
      return Outcome(
        exitCode: Self.exitCode(result.terminationStatus),
        output: result.standardOutput,
        error: result.closureResult
      )
    }
  }

  /// Like `outcome`, but passes an output of any size to `sink`.
  package func stream(input: String = "", to sink: ([UInt8]) async throws -> Void) async throws
    -> Outcome
  {
    try await starting {
      let result = try await Subprocess.run(
        configuration,
        input: .string(input),
        output: .sequence,
        error: .sequence
      ) { execution in
        async let errors: String = Self.lastLines(of: execution.standardError) { _ in false }
        for try await buffer in execution.standardOutput {
          try await sink(buffer.withUnsafeBytes { Array($0) })
        }
        return try await errors
      }
      return Outcome(
        exitCode: Self.exitCode(result.terminationStatus),
        output: "",
        error: result.closureResult
      )
    }
  }

  private var configuration: Subprocess.Configuration {
    // Without COPYFILE_DISABLE, Apple's tar adds a member `._NAME` for each file with attributes.
    var changes: [Environment.Key: String?] = ["LC_ALL": "C", "COPYFILE_DISABLE": "1"]
    for (name, value) in environment { changes[Environment.Key(stringLiteral: name)] = value }
    var options = PlatformOptions()
    // A child starts with the default for every signal, so it must not get those that we ignore.
    options.createSession = hasOwnSession || !IgnoredSignals.atStart.isEmpty
    options.teardownSequence = [
      .gracefulShutDown(
        toProcessGroup: options.createSession,
        allowedDurationToNextStep: .seconds(5)
      )
    ]
    return Subprocess.Configuration(
      executable: executable,
      arguments: Arguments(Array(words.dropFirst())),
      environment: .inherit.updating(changes),
      workingDirectory: directory.map { SubprocessBridge.path($0) },
      platformOptions: options
    )
  }

  private static func lastLines(of errors: SubprocessOutputSequence, takes: (String) async -> Bool)
    async throws -> String
  {
    var kept: [String] = []
    for try await line in errors.strings() {
      let text = line.last?.isNewline == true ? String(line.dropLast()) : line
      if text.isEmpty { continue }
      if await takes(text) { continue }
      kept.append(text)
      if kept.count > keptLines { kept.removeFirst() }
    }
    return kept.joined(separator: "\n")
  }

  private func starting(_ run: () async throws -> Outcome) async throws -> Outcome {
    do {
      let outcome: Outcome = try await run()
      try Task.checkCancellation()
      return outcome
    } catch let error as SubprocessError {
      try Task.checkCancellation()
      throw Failure(
        .artifact,
        "cannot run \(words[0])",
        why: "\(error)",
        remedy: "install it, or correct PATH"
      )
    }
  }

  /// Runs the command on the terminal of this process, and returns its exit code.
  package func runInForeground() async throws -> Int32 {
    let result = try await Subprocess.run(
      executable,
      arguments: Arguments(Array(words.dropFirst())),
      input: .currentStandardInput,
      output: .currentStandardOutput,
      error: .currentStandardError
    )
    return Self.exitCode(result.terminationStatus)
  }

  private var executable: Executable {
    words[0].contains("/") ? .path(SubprocessBridge.path(words[0])) : .name(words[0])
  }

  private static func exitCode(_ status: TerminationStatus) -> Int32 {
    switch status {
    case .exited(let code): code
    case .signaled(let signal): 128 + signal
    }
  }
}
