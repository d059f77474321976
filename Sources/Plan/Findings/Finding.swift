// SPDX-License-Identifier: Apache-2.0

import Values

/// Something that is wrong with a cluster.
package struct Finding: Sendable, Equatable, Encodable, CustomStringConvertible {
  package enum Severity: String, Sendable, Encodable, CaseIterable {
    case broken
    /// The cluster works, but a protection that its users rely on has no effect.
    case unsafe
    /// The cluster works, but somebody should act.
    case advice
  }

  /// The name of the rule that produced the finding.
  package internal(set) var rule = ""
  package let severity: Severity
  /// nil for the cluster as a whole.
  package let host: String?
  package let what: String
  package internal(set) var evidence: [String]
  /// The remedies, safest first.
  package internal(set) var remedies: [String]

  /// The affected part; the finding is hidden if an earlier finding reports this part as broken.
  let subject: Subsystem
  /// Another part that hides this finding if an earlier finding reports it as broken.
  var cause: Subsystem?
  /// The parts that the finding explains besides its subject and the subject's dependents.
  var explains: [Subsystem] = []
  /// The unit on its host whose log is evidence.
  package internal(set) var log: String?
  /// The remedy that consists only of running `up` again.
  let repair: String?
  /// The preconditions of some remedies, keyed by remedy text.
  let premises: [String: RemedyPrecondition]
  /// Whether the finding hides its consequences although it is only advice.
  var isPassing: Bool = false
  /// Whether its cause is gone, and only the consequences last.
  var hasEnded: Bool = false
  /// Whether lost packets would explain it, although its rule has other findings too.
  var isAboutTraffic: Bool = false
  /// Whether the plan of `up` changes something on the path of the broken part.
  var hasDifferences: Bool = false

  /// Whether a run that has stopped halfway would leave this behind.
  var isUnfinishedWork: Bool { premises.values.contains(.upInstalls) || rule == HostDrift.name }

  private enum CodingKeys: CodingKey { case rule, severity, host, what, evidence, remedies }

  init(
    _ severity: Severity,
    _ subject: Subsystem,
    _ what: String,
    evidence: [String] = [],
    log: String? = nil,
    explains: [Subsystem] = [],
    repair: String? = nil,
    remedies: [String?],
    assuming premises: [String: RemedyPrecondition] = [:]
  ) {
    self.severity = severity
    self.subject = subject
    host = subject.host
    self.what = TerminalText.escape(what)
    self.evidence = evidence.flatMap { $0.split(separator: "\n") }.map(Self.line)
    self.repair = repair.map { TerminalText.escape($0) }
    self.premises = premises.merging(self.repair.map { [$0: .upRepairs] } ?? [:]) { $1 }
    self.remedies = ([repair] + remedies).compactMap(\.self).flatMap { $0.split(separator: "\n  ") }
      .map { TerminalText.escape(String($0)) }
    self.log = log
    self.explains = explains
  }

  /// Creates a finding from an error's text.
  init(_ failure: Failure, about subject: Subsystem, _ severity: Severity = .broken) {
    let why = failure.why.map { [$0] } ?? []
    self.init(severity, subject, failure.what, evidence: why, remedies: [failure.remedy])
  }

  /// Truncates a long line in the middle, because error messages put the subject first and the
  /// cause last.
  static func line(_ text: some StringProtocol) -> String {
    TerminalText.escape(text.count <= 320 ? "\(text)" : "\(text.prefix(120))…\(text.suffix(199))")
  }

  package var isAboutMaintenance: Bool {
    [MaintenanceStopped.name, UserDataOutdated.name].contains(rule)
  }

  package var isAboutAnotherRun: Bool { rule == Evidence.runningRule }

  package var title: String { (host.map { "\($0): " } ?? "") + what }

  package var description: String {
    let steps = remedies.enumerated().map { "  \($0 == 0 ? "fix" : "else"): \($1)" }
    return (["\(severity.rawValue): \(title)"] + evidence.map { "    \($0)" } + steps)
      .joined(separator: "\n")
  }
}

extension [Finding] {
  package var isBroken: Bool { contains { $0.severity == .broken } }

  /// Whether `status` fails.
  package var failsStatus: Bool { contains { $0.severity != .advice } }

  /// The findings as text, each preceded by an empty line.
  package var text: String { map { "\n\($0)\n" }.joined() }

  /// Returns the findings that explain a failed run, omitting evidence that `error` already
  /// contains.
  ///
  /// A run that stops halfway leaves unfinished work, which is not a cause. Advice counts only if
  /// nothing is broken.
  package func explaining(_ error: String) -> Self {
    let causes = filter { !$0.isUnfinishedWork && $0.rule != StateMissing.name }
    let isBroken: Bool = causes.filter { $0.rule != ChecksFail.name }.isBroken
    let severities: [Finding.Severity] = isBroken ? [.broken] : [.broken, .advice]
    return causes.filter { severities.contains($0.severity) }.compactMap { finding in
      var finding = finding
      if finding.evidence.allSatisfy({ error.contains($0) }) { finding.evidence = [] }
      let isNew = !([finding.what] + finding.remedies).allSatisfy { error.contains($0) }
      return isNew || !finding.evidence.isEmpty ? finding : nil
    }
  }
}
