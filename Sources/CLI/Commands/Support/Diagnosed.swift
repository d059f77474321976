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

  /// The findings; without any, a next step unless the error has a remedy.
  var text: String {
    guard findings.isEmpty else { return findings.text }
    let nothing: String = "the diagnosis found no further cause"
    let logs: String = "`kubewright support-bundle` collects the logs of all hosts"
    if error is ChecksFailed {
      return
        "\(nothing)\n  if the hosts are slow, run `kubewright verify` with a longer --timeout\n  \(logs)"
    }
    let hasRemedy: Bool = Failures(in: error).failures.contains { $0.remedy != nil }
    return hasRemedy ? nothing : "\(nothing)\n  \(logs)"
  }

  /// The error in a few words, without the logs that it quotes.
  var cause: String? {
    if error is ChecksFailed { return "the cluster did not pass its checks" }
    if let incomplete = error as? Incomplete {
      return incomplete.description.split(separator: "\n").first.map { String($0.prefix(200)) }
    }
    return Failures(in: error).failures.first.map { failure in
      (failure.host.map { "\($0): " } ?? "") + failure.what
    }
  }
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
      await events(.phase("diagnosis"))
      throw Diagnosed(
        error: error,
        findings: await StatusOperation(self).findings(explaining: "\(error)", ofUp: isUp)
      )
    }
  }
}
