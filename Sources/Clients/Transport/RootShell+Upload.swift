// SPDX-License-Identifier: Apache-2.0

import SystemPackage
import Values

extension RootShell {
  /// See `Transport.upload`.
  func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: Values.FileMode,
    onProgress: (Int) async -> Void
  ) async throws {
    let input: FileDescriptor
    let size: Int
    do {
      input = try FileDescriptor.open(file, .readOnly, options: .closeOnExec)
      size = Int(try input.seek(offset: 0, from: .end))
    } catch {
      throw Failure(
        .artifact,
        host: host,
        "cannot read \(file)",
        why: String(describing: error),
        remedy: "fetch it again: kubewright artifacts fetch"
      )
    }
    defer { try? input.close() }
    // ssh detects network failures itself. This deadline only ends uploads that hang on the host,
    // and allows for rates down to 100 kB/s.
    let deadline = Duration.seconds(600 + size / 100_000)
    let script = RootScript.upload(path: path, digest: digest.hex, mode: mode.description)

    let outcome = try await withThrowingTaskGroup(of: SessionOutcome?.self) { group in
      group.addTask {
        try await session(script, input: .file(input), deadline: deadline, onLine: { _ in })
      }
      func tick() {
        group.addTask {
          try? await Task.sleep(for: .milliseconds(200))
          return nil
        }
      }
      tick()
      while let next = try await group.next() {
        if let outcome = next {
          group.cancelAll()
          return outcome
        }
        try Task.checkCancellation()
        // ssh reads from our open file, so the file's offset shows the progress.
        await onProgress(Int((try? input.seek(offset: 0, from: .current)) ?? 0))
        tick()
      }
      throw CancellationError()
    }
    guard let code = outcome.exitCode else { throw await launcher.failure(of: outcome) }
    guard code == 0 else {
      throw uploadFailure(code, outcome, of: file, size: size, to: path, digest: digest)
    }
    await onProgress(size)
  }

  /// Explains the exit codes of `RootScript.upload`.
  private func uploadFailure(
    _ code: Int32,
    _ outcome: SessionOutcome,
    of file: String,
    size: Int,
    to path: String,
    digest: Digest
  ) -> Failure {
    let message = outcome.standardError.trimmed
    switch code {
    case 21 where ["No space left", "quota exceeded"].contains { message.contains($0) }:
      return Failure(
        .step,
        host: host,
        "no space left for \(path) (\(size) bytes)",
        why: message,
        remedy: "free some space on the host, then run the command again"
      )
    case 22:
      return Failure(
        .preflight,
        host: host,
        "the host cannot compute SHA-256",
        remedy: "install coreutils (sha256sum), busybox or openssl on the host"
      )
    case 23:
      return Failure(
        .artifact,
        host: host,
        "the uploaded file for \(path) does not match the planned digest",
        why: "expected sha256 \(digest.hex), got \(outcome.standardOutput.trimmed)",
        remedy: "the local file \(file) is damaged: fetch it again (kubewright artifacts fetch)"
      )
    default:
      return Failure(.step, host: host, "cannot write \(path)", why: message)
    }
  }
}
