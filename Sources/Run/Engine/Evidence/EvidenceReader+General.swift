// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Findings
import Planner
import Spec
import Values

/// Adds the evidence that is about no certain part: checks, trials, logs and changes.
extension EvidenceReader {
  /// Returns the facts of the hosts that answer in time.
  func probe(_ names: [String]? = nil) async throws -> [String: HostFacts] {
    try await surveyor.fleet.each(of: names) { member in
      try await Answer(within: limit * 4) { try await member.access.probe().facts }.value
    }.compactMapValues { try? $0.get() }
  }

  func addConflicts(to evidence: inout Evidence, _ probed: [String: HostFacts]) {
    // A damaged record has a finding of its own.
    let blank = Survey(surveyor.cluster, record: Survey.Record(folder: surveyor.state.path))
    let survey: Survey = ((try? surveyor.observer(for: .up).records()) ?? blank).with(facts: probed)
    let agreed: ClusterSpec? = (try? surveyor.state.read())?.agreedSpec.flatMap {
      SpecReader.read(text: $0, file: "").unchecked
    }
    let obstacles: [String?: [HostObstacle]] = Dictionary(
      grouping: (try? HostObstacle.all(in: survey, recorded: facts, agreed: agreed)) ?? [],
      by: \.failure.host
    )
    for (index, name) in evidence.hosts.map(\.name).enumerated() {
      evidence.hosts[index].facts = probed[name]
      evidence.hosts[index].recordedFacts = facts[name]
      evidence.hosts[index].conflicts = (obstacles[name] ?? []).map(HostConflict.init)
    }
  }

  /// With a known fault or a service that starts, the trials would only show consequences.
  func addTrials(to evidence: inout Evidence, _ clients: ClusterClients) async throws {
    guard var api = evidence.api.value, evidence.isCalm,
      let server = evidence.hosts.first(where: { $0.server.value != nil })?.name
    else { return }
    let known: Evidence = evidence
    let found = try await Answer(within: limit * 12) {
      try await clients.withAPI(of: server) { api in
        let trials: Trials = Trials(api: api, fleet: surveyor.fleet, limit: limit)
        async let error: String? = trials.podError()
        return (connections: try await trials.connections(in: known), error: try await error)
      }
    }.value
    guard let found else { return }
    (evidence.trials, api.closingPolicies) = found.connections
    api.podError = found.error.map(cluster.redacting)
    evidence.api = .given(api)
  }

  /// Reads only the logs that the findings so far ask for, and the changes beside broken parts.
  func addLogs(to evidence: inout Evidence) async throws {
    let wanted = Dictionary(grouping: evidence.findings.filter { $0.log != nil }) { $0.host ?? "" }
    let answering: Set<String> = Set(evidence.hosts.filter { $0.sample != nil }.map(\.name))
    let names: Set<String> = answering.intersection(evidence.suspects + wanted.keys)
    let found = try await surveyor.fleet.each(of: Array(names)) { member in
      let units = (wanted[member.spec.name] ?? []).compactMap(\.log).distinct
      let script: String =
        HostSample.script(forLogsOf: units)
        + HostSample.script(forChangesOn: member.spec, in: cluster)
      return Redactor(ClusterSecrets(of: cluster, state: surveyor.state).values).redact(
        try await member.output(of: script)
      )
    }
    for (index, host) in evidence.hosts.enumerated() {
      var lines: [String: [String]] = [:]
      for line in ((try? found[host.name]?.get()) ?? "").split(separator: "\n").prefix(600) {
        let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
        if parts.count == 2 { lines[parts[0], default: []].append(parts[1]) }
      }
      evidence.hosts[index].changes = HostChanges(lines.removeValue(forKey: "changed") ?? [])
      evidence.hosts[index].logs = lines
    }
  }
}

extension HostConflict {
  fileprivate init(_ obstacle: HostObstacle) {
    let kind: Kind =
      switch obstacle.kind {
      case .address: .address
      case .space: .space
      case .breaking: .breaking
      case .doubt: .doubt
      }
    self.init(kind, obstacle.failure)
  }
}
