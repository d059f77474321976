// SPDX-License-Identifier: Apache-2.0

import Components

/// The position of a batch in a stage's rollout.
package struct BatchPosition: Sendable, CustomStringConvertible {
  private let hosts: [String]
  private let done: Int
  private let total: Int

  /// `node-2 (2 of 3)`, or `node-2, node-3 (2 to 3 of 9)`.
  package var description: String {
    let last: String = hosts.count > 1 ? " to \(done + hosts.count)" : ""
    return "\(HostLines.names(hosts)) (\(done + 1)\(last) of \(total))"
  }

  /// Returns the batch positions by the index of their first step; a stage with one batch has none.
  package static func all(in steps: [Step]) -> [Int: Self] {
    var turns: [Int: Self] = [:]
    for indices in Dictionary(grouping: steps.indices, by: { steps[$0].stage }).values {
      var batches: [(start: Int, hosts: [String])] = []
      var seen: Set<String> = []
      var start: Int?
      for index in indices {
        let action: Step.Action = steps[index].action
        switch action {
        case .change, .reboot:
          let hosts: [String] = steps[index].hosts.filter { seen.insert($0).inserted }
          if !hosts.isEmpty { batches.append((start ?? index, hosts)) }
          start = nil
        default: if [.evictsPods, .rebootsHosts].contains(action.impact) { start = start ?? index }
        }
      }
      var done: Int = 0
      for batch in batches where batches.count > 1 {
        turns[batch.start] = Self(hosts: batch.hosts, done: done, total: seen.count)
        done += batch.hosts.count
      }
    }
    return turns
  }
}
