// SPDX-License-Identifier: Apache-2.0

/// Renders steps, with one line for consecutive steps on the same hosts.
package enum StepText {
  /// Returns the lines; the list is truncated unless `isComplete`.
  package static func lines(_ steps: [Step], isComplete: Bool = false) -> [PlanLine] {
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
    let lines: [PlanLine] = groups.prefix(shown).map { .steps($0.words, hosts: $0.hosts) }
    let more: String = "and \(rest) more steps; `kubewright plan --verbose` shows all"
    return rest > 0 ? lines + [.prose(more, indent: 4)] : lines
  }
}
