// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Dispatch
import Engine
import Platform
import Values

/// A command that writes to the console, and stops on Ctrl-C.
protocol ConsoleCommand: AsyncParsableCommand, Sendable {
  func run(_ console: Console) async throws
}

extension ConsoleCommand {
  func run() async throws {
    try await execute { try await run($0) }
  }
}

/// Runs a command's body, prints its errors, and cancels it on Ctrl-C.
/// - Throws: `ExitCode`.
func execute<Result: Sendable>(
  _ body: @escaping @Sendable (Console) async throws -> Result
) async throws -> Result {
  let console = Console()
  let work = Task { try await body(console) }
  let heartbeat = Task { await console.breakSilence() }
  defer { heartbeat.cancel() }
  let sources = [SIGINT, SIGTERM, SIGHUP].map { number in
    signal(number, SIG_IGN)
    let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
    source.setEventHandler { work.cancel() }
    source.resume()
    return source
  }
  defer { for source in sources { source.cancel() } }
  do {
    let result = try await work.value
    await console.finish()
    return result
  } catch let code as ExitCode {
    await console.finish()
    throw code
  } catch {
    if work.isCancelled || error is CancellationError {
      await console.say("interrupted: completed steps are kept; run the command again to continue")
      throw ExitCode(130)
    }
    await console.say("error: \(error)")
    throw ExitCode(exitCode(of: error))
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
