// SPDX-License-Identifier: Apache-2.0

import Platform
import Subprocess
import SystemPackage
import Values

/// A command on this machine.
struct Launch: Sendable {
  let executable: String
  let arguments: [String]
}

/// The standard input of a script.
enum SessionInput: Sendable {
  case text([UInt8])
  /// If no password precedes it, the process reads the file directly.
  case file(FileDescriptor)
  /// It cannot be repeated, so it begins only when root's sh runs.
  case stream(ByteSource)

  var isStream: Bool { if case .stream = self { true } else { false } }

  /// Rewinds the file for a retry.
  func rewind() throws {
    guard case .file(let file) = self else { return }
    try file.seek(offset: 0, from: .start)
  }
}

/// Runs a `RootScript` in one process.
struct RootSession: Sendable {
  let host: String
  let launch: Launch
  let token: String
  /// Sent to sudo only if it asks.
  let password: Sensitive?
  let input: SessionInput
  /// Takes the script's output, which then has neither lines nor a limit.
  var sink: ByteSink?
  let deadline: Duration

  /// The maximum size of a script's standard output in bytes.
  static let outputLimit = 64 << 20

  /// Runs the process until it ends.
  /// - Throws: `Failure` if the command is missing or prints too much; `CancellationError`.
  func run(onLine: (String) async -> Void) async throws -> SessionOutcome {
    var options = PlatformOptions()
    // In a session of its own, the process gets no Ctrl-C, and ssh cannot prompt on the terminal.
    options.createSession = true
    options.teardownSequence = Self.teardown
    let configuration = Subprocess.Configuration(
      executable: launch.executable.hasPrefix("/")
        ? .path(SubprocessBridge.path(launch.executable)) : .name(launch.executable),
      arguments: Arguments(launch.arguments),
      environment: .inherit.updating(["SSH_ASKPASS_REQUIRE": "never"]),
      platformOptions: options
    )
    do {
      try Task.checkCancellation()
      var outcome: SessionOutcome
      if password == nil, case .file(let file) = input {
        let result = try await Subprocess.run(
          configuration,
          input: .fileDescriptor(
            SubprocessBridge.descriptor(file.rawValue),
            closeAfterSpawningProcess: false
          ),
          output: .sequence,
          error: .sequence
        ) { try await converse($0, writer: nil, onLine: onLine) }
        outcome = result.closureResult
        outcome.end(result.terminationStatus)
      } else {
        _ = SignalDisposition.brokenPipesIgnored
        let result = try await Subprocess.run(
          configuration,
          input: .inputWriter,
          output: .sequence,
          error: .sequence
        ) { try await converse($0, writer: $0.standardInputWriter, onLine: onLine) }
        outcome = result.closureResult
        outcome.end(result.terminationStatus)
      }
      try Task.checkCancellation()
      return outcome
    } catch let error as SubprocessError {
      try Task.checkCancellation()
      throw Failure.cannotStart(launch.executable, error, host: host)
    }
  }

  private static let teardown = [
    TeardownStep.gracefulShutDown(toProcessGroup: true, allowedDurationToNextStep: .seconds(1))
  ]

  private enum Part: Sendable {
    case errors(ErrorText)
    case fed(refused: Bool)
    case expired
    case inTime
  }

  private func converse<Input>(
    _ execution: Execution<Input, SequenceOutput, SequenceOutput>,
    writer: StandardInputWriter?,
    onLine: (String) async -> Void
  ) async throws -> SessionOutcome {
    let (cues, cue) = AsyncStream.makeStream(of: OutputMarker.self)
    return try await withThrowingTaskGroup(of: Part.self) { group in
      group.addTask {
        var errors = ErrorText(token: token)
        for try await buffer in execution.standardError {
          for _ in 0..<buffer.withUnsafeBytes({ errors.take($0) }) { cue.yield(.prompt) }
        }
        return .errors(errors)
      }
      group.addTask {
        guard (try? await Task.sleep(for: deadline)) != nil else { return .inTime }
        await execution.teardown(using: Self.teardown)
        return .expired
      }
      if let writer {
        group.addTask { .fed(refused: try await feed(writer, cues: cues)) }
      }

      var output = OutputText(token: token)
      for try await buffer in execution.standardOutput {
        let wasReady = output.isReady
        if wasReady, let sink {
          try await sink(buffer.withUnsafeBytes { Array($0) })
          continue
        }
        let lines = buffer.withUnsafeBytes { output.take($0) }
        if output.isReady, !wasReady { cue.yield(.ready) }
        if output.isReady, let sink { try await sink(output.removeBytes()) }
        for line in lines { await onLine(line) }
        guard output.count <= Self.outputLimit else {
          throw Failure(
            .step,
            host: host,
            "the script printed more than \(Self.outputLimit >> 20) MiB",
            remedy: "this is a bug in Kubewright: please report it"
          )
        }
      }
      if let rest = output.finish() { await onLine(rest) }

      var outcome = SessionOutcome(output: output)
      while let part = try await group.next() {
        switch part {
        case .errors(let errors):
          outcome.take(errors)
          // Both outputs are closed, so the process has ended: stop the deadline and the input.
          cue.finish()
          group.cancelAll()
        case .fed(let refused): outcome.passwordRefused = refused
        case .expired: outcome.expired = true
        case .inTime: continue
        }
      }
      return outcome
    }
  }

  private enum OutputMarker: Sendable {
    case prompt
    case ready
  }

  /// Sends the password if sudo asks for it, and the input once root's sh can read it.
  ///
  /// Without a password, it sends the input immediately. A second prompt means a wrong password.
  /// - Returns: whether the password was wrong.
  private func feed(_ writer: StandardInputWriter, cues: AsyncStream<OutputMarker>) async throws
    -> Bool
  {
    var asked = false
    // If the process has already ended, its outcome has the reason.
    func finish() async { try? await writer.finish() }
    if password != nil || input.isStream {
      var isReady: Bool = false
      for await cue in cues {
        isReady = cue == .ready
        guard !isReady, let password else { break }
        guard !asked else {
          await finish()
          return true
        }
        asked = true
        _ = try? await writer.write(password.reveal() + [UInt8(ascii: "\n")])
      }
      guard isReady else {
        await finish()
        return false
      }
    }
    do { try await copyInput(to: writer) } catch is ClosedInput, is CancellationError {} catch {
      await finish()
      throw error
    }
    await finish()
    return false
  }

  /// The process no longer reads.
  private struct ClosedInput: Error {}

  private func copyInput(to writer: StandardInputWriter) async throws {
    let send: ByteSink = { bytes in
      guard (try? await writer.write(bytes)) == bytes.count else { throw ClosedInput() }
    }
    switch input {
    case .text(let bytes): try await send(bytes)
    case .stream(let source): try await source(send)
    case .file(let file):
      var chunk = [UInt8](repeating: 0, count: 1 << 20)
      while let count = try? chunk.withUnsafeMutableBytes({ try file.read(into: $0) }), count > 0 {
        try await send(count == chunk.count ? chunk : Array(chunk[..<count]))
      }
    }
  }
}

/// How this process handles signals.
enum SignalDisposition {
  /// Ignores SIGPIPE, so that writing to a process that has exited fails instead of killing this
  /// one.
  ///
  /// swift-subprocess restores the default for child processes.
  static let brokenPipesIgnored: Bool = {
    signal(SIGPIPE, SIG_IGN)
    return true
  }()
}
