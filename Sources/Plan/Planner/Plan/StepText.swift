// SPDX-License-Identifier: Apache-2.0

/// Renders steps, with one line for consecutive steps on the same hosts.
package enum StepText {
  /// Returns the lines; the list is truncated unless `isComplete`.
  package static func lines(_ steps: [Step], isComplete: Bool = false) -> [String] {
    var groups: [(hosts: [String], words: [String])] = []
    var previous: Step?
    for step in steps {
      guard var words = step.description.words else { continue }
      if step.hosts != previous?.hosts {
        groups.append((step.hosts, []))
      } else if case .wait(let condition) = step.action, case .wait = previous?.action {
        words = condition.rawValue
      }
      groups[groups.count - 1].words.append(words)
      previous = step
    }
    let shown = isComplete ? groups.count : 20
    let rest = groups.dropFirst(shown).reduce(0) { $0 + $1.words.count }
    return groups.prefix(shown).flatMap { hosts, words in
      let names = hosts.isEmpty ? "" : "\(HostLines.names(hosts)): "
      return PlanText.wrapped("    " + names, words, width: 100, indent: 6)
    } + (rest > 0 ? ["    and \(rest) more steps; `kubewright plan --verbose` shows all"] : [])
  }
}
