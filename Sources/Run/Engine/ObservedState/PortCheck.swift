// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Values

extension Fleet {
  /// How many connections a host tries at the same time.
  private static let probeLimit: Int = 64

  /// Probes the ports between new hosts and the other hosts, and returns warnings.
  /// - Throws: `Failures` (`preflight`) if a connection that a host needs to join fails.
  func checkPorts(_ observedState: ObservedState) async throws -> [String] {
    let probes: [PortProbe] = PortProbe.all(in: observedState.cluster, facts: observedState.facts)
    // Retry the failures once: a single timeout may come from a lost packet or a busy host.
    let suspects: [PortProbe] = try await failing(among: probes).map(\.probe)
    return try PortProbe.judge(try await failing(among: suspects), in: observedState.cluster)
  }

  /// Runs the probes, and returns those that fail.
  ///
  /// A host that cannot run the script is ignored here; the next script on that host reports the
  /// error.
  private func failing(among probes: [PortProbe]) async throws -> [PortProbe.Outcome] {
    guard !probes.isEmpty else { return [] }
    let bySource: [String: [PortProbe]] = Dictionary(grouping: probes, by: \.source)
    let answers: Outcomes<[PortProbe.Outcome]> = try await self.each(of: Array(bySource.keys)) {
      member in
      let own: [PortProbe] = bySource[member.spec.name] ?? []
      var found: [PortProbe.Outcome] = []
      for start in stride(from: 0, to: own.count, by: Self.probeLimit) {
        let part: [PortProbe] = Array(own[start...].prefix(Self.probeLimit))
        let results: [Connection] = try await member.access.connect(to: part.map(\.address))
        for (probe, result) in zip(part, results) where !probe.passes(with: result) {
          found.append((probe, result))
        }
      }
      return found
    }
    return members.flatMap { member -> [PortProbe.Outcome] in
      (try? answers[member.spec.name]?.get()) ?? []
    }
  }
}
