// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// Runs a `credential_process`, or the AWS CLI.
enum ProcessOutput {
  /// The environment variable that counts nested credential processes.
  ///
  /// It detects loops: a credential process may run kubectl, which calls Kubewright again.
  private static let depthVariable = "KUBEWRIGHT_CREDENTIAL_DEPTH"
  private static let deepest = 3
  /// The timeout, long enough for a person to sign in or to enter a code.
  private static let minutes = 5

  /// Runs a command and returns its standard output; standard error appears only in a failure.
  /// - Throws: `Failure`: `artifact` if the command is missing or fails, `deadline` if it does not
  ///   end, `invalidInput` if it calls Kubewright in a loop.
  static func of(_ words: [String], environment: [String: String]) async throws -> [UInt8] {
    guard let binary = words.first else {
      throw Failure(.invalidInput, "credential_process is empty")
    }
    let depth = environment[depthVariable].flatMap { Int($0) } ?? 0
    guard depth < deepest else {
      throw Failure(
        .invalidInput,
        "the credential process \(binary) calls Kubewright in a loop",
        remedy: "set AWS_PROFILE to another profile in that process"
      )
    }
    // The process gets the user's locale, because it reads the user's files.
    var changes: [String: String?] = ["LC_ALL": nil]
    for name in ProcessInfo.processInfo.environment.keys { changes.updateValue(nil, forKey: name) }
    for (name, value) in environment { changes[name] = value }
    changes[depthVariable] = String(depth + 1)
    let command = LocalCommand(words, environment: changes)
    let outcome = try await withDeadline(.seconds(60 * minutes)) { try await command.outcome() }
    guard let outcome else {
      throw Failure(
        .deadline,
        "the credential process \(binary) did not finish within \(minutes) minutes"
      )
    }
    guard outcome.exitCode == 0 else {
      throw Failure(
        .artifact,
        "the credential process \(binary) failed with exit code \(outcome.exitCode)",
        why: String(outcome.error.suffix(500))
      )
    }
    return Array(outcome.output.utf8)
  }
}

/// Splits a `credential_process` or a section's name as Python's `shlex` does.
enum CommandLineWords {
  /// Returns nil if a quote is not closed.
  static func split(_ text: String) -> [String]? {
    var words: [String] = []
    var word: String?
    var quote: Unicode.Scalar?
    // Iterate over Unicode scalars, because a quote followed by a combining mark is a single
    // Character.
    var scalars = text.unicodeScalars[...]
    while let scalar = scalars.popFirst() {
      if let open = quote {
        if scalar == open {
          quote = nil
        } else if scalar == "\\", open == "\"", let next = scalars.first,
          "\"\\".unicodeScalars.contains(next)
        {
          word = (word ?? "") + String(scalars.removeFirst())
        } else {
          word = (word ?? "") + String(scalar)
        }
      } else if scalar == "'" || scalar == "\"" {
        quote = scalar
        word = word ?? ""
      } else if scalar == "\\" {
        guard let next = scalars.popFirst() else { return nil }
        word = (word ?? "") + String(next)
      } else if " \t\r\n".unicodeScalars.contains(scalar) {
        if let done = word { words.append(done) }
        word = nil
      } else {
        word = (word ?? "") + String(scalar)
      }
    }
    guard quote == nil else { return nil }
    if let done = word { words.append(done) }
    return words
  }
}
