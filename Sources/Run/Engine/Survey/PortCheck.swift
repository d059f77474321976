// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Values

extension Fleet {
  /// How many connections a host tries at the same time.
  private static let trialLimit: Int = 64

  /// Lets new hosts and the others try each other's ports, and returns warnings.
  /// - Throws: `Failures` (`preflight`) if a connection fails without which a host cannot join.
  func checkPorts(_ survey: Survey) async throws -> [String] {
    let trials: [PortTrial] = PortTrial.all(in: survey.cluster, facts: survey.facts)
    // One timeout may come from a lost packet, or from a busy host.
    let suspects: [PortTrial] = try await failing(among: trials).map(\.trial)
    return try PortTrial.judge(try await failing(among: suspects), in: survey.cluster)
  }

  /// A host that cannot run its script proves nothing; the next reading reports it.
  private func failing(among trials: [PortTrial]) async throws -> [PortTrial.Outcome] {
    guard !trials.isEmpty else { return [] }
    let bySource: [String: [PortTrial]] = Dictionary(grouping: trials, by: \.source)
    let answers: Outcomes<[PortTrial.Outcome]> = try await self.each(of: Array(bySource.keys)) {
      member in
      let own: [PortTrial] = bySource[member.spec.name] ?? []
      var found: [PortTrial.Outcome] = []
      for start in stride(from: 0, to: own.count, by: Self.trialLimit) {
        let part: [PortTrial] = Array(own[start...].prefix(Self.trialLimit))
        let results: [Connection] = try await member.access.connect(to: part.map(\.address))
        for (trial, result) in zip(part, results) where !trial.passes(with: result) {
          found.append((trial, result))
        }
      }
      return found
    }
    return members.flatMap { member -> [PortTrial.Outcome] in
      (try? answers[member.spec.name]?.get()) ?? []
    }
  }
}
