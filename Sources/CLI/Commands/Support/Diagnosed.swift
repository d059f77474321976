// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import Operations
import Values

/// Checks have failed; the user has seen that.
struct ChecksFailed: Error, CustomStringConvertible {
  /// What was shown.
  let description: String
}

/// A run has taken all its steps, but has left something out or over; the user has seen that.
struct Incomplete: Error, CustomStringConvertible {
  static let usual: String = "has completed its steps"

  /// What the last line says of the run.
  var achieved: String = Self.usual
  /// What was shown.
  var description: String = ""
  var needsDiagnosis: Bool = false
}

/// An error, and the findings that explain it.
struct Diagnosed: Error {
  let error: any Error
  let findings: [Finding]
}

extension ClusterSession {
  /// Runs `body`, and adds the findings to an error that a sick cluster may have caused.
  func diagnosing<Result: Sendable>(
    isUp: Bool = false,
    _ body: (ClusterSession) async throws -> Result
  ) async throws
    -> Result
  {
    do { return try await body(self) } catch {
      let failures = Failures(in: error).failures
      let isSymptom =
        error is ChecksFailed || (error as? Incomplete)?.needsDiagnosis == true
        || failures.contains { $0.kind == .deadline || $0.kind == .step }
      guard isSymptom, !Task.isCancelled else { throw error }
      await events(.phase("look for the cause"))
      throw Diagnosed(
        error: error,
        findings: await StatusOperation(self).findings(explaining: "\(error)", ofUp: isUp)
      )
    }
  }
}
