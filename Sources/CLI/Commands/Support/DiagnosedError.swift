// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import Operations
import Values

/// The error for failed checks that have already been reported to the user.
struct ChecksFailed: Error, CustomStringConvertible {
  /// The message that was shown.
  let description: String
}

/// The error for a run that finished all its steps but skipped work or left something behind, as
/// already reported to the user.
struct Incomplete: Error, CustomStringConvertible {
  static let usual: String = "has completed its steps"

  /// The run's outcome for the last line of output.
  var achieved: String = Self.usual
  /// The message that was shown.
  var description: String = ""
  var needsDiagnosis: Bool = false
}

/// An error, and the findings that explain it.
struct DiagnosedError: Error {
  let error: any Error
  let findings: [Finding]

  /// The findings as text; if there are none, a suggested next step, unless the error has its own
  /// remedy.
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

  /// A short summary of the error, without the logs that it quotes.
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
  /// Runs `body`, and adds the findings to an error that an unhealthy cluster may have caused.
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
      throw DiagnosedError(
        error: error,
        findings: await StatusOperation((try? current()) ?? self).findings(
          explaining: "\(error)",
          steps: failures.filter { $0.kind == .step },
          ofUp: isUp
        )
      )
    }
  }
}
