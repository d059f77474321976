// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Findings
import Values

/// A command that writes to the console, and stops on Ctrl-C.
protocol ConsoleCommand: AsyncParsableCommand, Sendable {
  /// The name of a command that changes a cluster: its last line says whether it succeeded.
  static var runName: String? { get }
  var dryRun: Bool { get }
  /// A flag of this run that would make a rerun start over instead of resuming.
  var restartFlag: String? { get }

  func run(_ console: Console) async throws
}

extension ConsoleCommand {
  static var runName: String? { nil }
  var dryRun: Bool { false }
  var restartFlag: String? { nil }

  func run() async throws {
    let name: String? = Self.runName.map { dryRun ? "the dry run of \($0)" : $0 }
    try await CommandRun.$current.withValue(dryRun ? nil : CommandRun()) {
      try await execute(name, restartFlag: restartFlag) { try await run($0) }
    }
  }
}

/// The user has answered no.
struct Declined: Error {}

/// Runs a command's body, prints its errors, and cancels it on Ctrl-C.
/// - Throws: `ExitCode`.
func execute<Result: Sendable>(
  _ runName: String? = nil,
  restartFlag: String? = nil,
  _ body: @escaping @Sendable (Console) async throws -> Result
) async throws -> Result {
  let console = Console()
  let how: String = restartFlag.map { "without \($0)" } ?? "again"
  let interrupted: String =
    "interrupted: completed steps are kept; run the command \(how) to continue"
  let work = Task {
    let result = try await body(console)
    try await console.requireOutput()
    return result
  }
  let heartbeat = Task { await console.breakSilence() }
  defer { heartbeat.cancel() }
  // Record the same result for `kubewright report` as the last line of output shows.
  func end(_ result: String, isGood: Bool, cause: String? = nil) async {
    let line: String? = runName.map { "\($0) \(result)" }
    if let line { await CommandRun.current?.end(line, isGood: isGood, cause: cause) }
    await console.finish(line, isGood: isGood)
  }
  do {
    let result = try await Interrupts.value(of: work, lastWords: interrupted)
    await end("succeeded", isGood: true)
    return result
  } catch is Declined {
    await console.say("nothing was changed")
    if let runName { await CommandRun.current?.end("\(runName) was declined", isGood: false) }
    throw ExitCode(1)
  } catch let code as ExitCode {
    await end("failed", isGood: false)
    throw code
  } catch {
    if work.isCancelled || error is CancellationError {
      if let runName { await CommandRun.current?.end("\(runName) was interrupted", isGood: false) }
      await console.say(interrupted)
      throw ExitCode(130)
    }
    let found = error as? DiagnosedError ?? DiagnosedError(error: error, findings: [])
    let incomplete: Incomplete? = found.error as? Incomplete
    if !(found.error is ChecksFailed), incomplete == nil {
      await console.say("error: \(found.error)")
    }
    if error is DiagnosedError { await console.say(found.text) }
    let result: String =
      incomplete.map { "\($0.achieved), but the problems above remain" } ?? "failed"
    await end(result, isGood: false, cause: found.cause)
    throw ExitCode(exitCode(of: found.error))
  }
}

/// The documented exit code of an error.
private func exitCode(of error: any Error) -> Int32 {
  switch error {
  case let failure as Failure where failure.kind == .invalidInput: 2
  case let all as Failures where all.failures.allSatisfy({ $0.kind == .invalidInput }): 2
  case let failure as Failure where failure.kind == .interrupted: 130
  default: 1
  }
}
