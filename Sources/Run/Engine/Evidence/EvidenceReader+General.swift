// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
package import Findings
import Planner
import Spec
import Values

/// Adds the evidence that is not specific to one part: checks, probes, logs and changes.
extension EvidenceReader {
  /// Returns the facts of the hosts that answer in time.
  func probe(_ names: [String]? = nil, of fleet: Fleet? = nil) async throws -> [String: HostFacts] {
    try await (fleet ?? stateReader.fleet).each(of: names) { member in
      // The script for facts has no time limit on the host, so each run would leave its processes.
      let script: String = HostSample.script(forHangsOn: member.spec, limit: limit)
      let answer: Response<HostFacts?> = try await Response(within: limit * 4) {
        let output: String = (try? await member.output(of: script)) ?? ""
        if HostSample(output, during: 0...0).hangs { return nil }
        return try await member.access.probe().facts
      }
      return answer.value ?? nil
    }.compactMapValues { try? $0.get() }
  }

  func addConflicts(to evidence: inout Evidence, _ probed: [String: HostFacts]) {
    // Fall back to an empty state record if it is damaged; a separate finding reports the damage.
    let blank = ObservedState(
      stateReader.cluster,
      record: ObservedState.Record(directory: stateReader.state.path)
    )
    let observedState: ObservedState = ((try? stateReader.observer(for: .up).records()) ?? blank)
      .with(facts: probed)
    let agreed: ClusterSpec? = try? stateReader.state.read().appliedSpec()
    let blockers: [String?: [HostPreflightFailure]] = Dictionary(
      grouping: (try? HostPreflightFailure.all(in: observedState, recorded: facts, agreed: agreed))
        ?? [],
      by: \.failure.host
    )
    for (index, name) in evidence.hosts.map(\.name).enumerated() {
      evidence.hosts[index].facts = probed[name]
      evidence.hosts[index].recordedFacts = facts[name]
      evidence.hosts[index].conflicts = (blockers[name] ?? []).map(HostConflict.init)
    }
  }

  /// Probes pod admission and pod traffic, if the cluster is otherwise healthy.
  ///
  /// With a known fault or a starting service, the probes would only report its side effects.
  func addProbes(to evidence: inout Evidence, _ clients: ClusterClients) async throws {
    guard var api = evidence.api.value else { return }
    let server: String? = evidence.hosts.first { $0.server.value != nil }?.name
    guard evidence.isCalm, let server else {
      let why: String =
        evidence.isCalm
        ? "the control plane is not managed by Kubewright" : "other faults must be fixed first"
      return evidence.unchecked.append("admission and pod traffic, because \(why)")
    }
    let known: Evidence = evidence
    let answer = try await Response(within: limit * 12) {
      try await clients.withAPI(of: server) { api in
        async let error: String? = ControlPlaneActivityReader(api: api, limit: limit).podError()
        let traffic: TrafficProber = TrafficProber(api: api, fleet: stateReader.fleet)
        return (traffic: try await traffic.run(in: known), error: try await error)
      }
    }
    guard let found = answer.value else {
      return evidence.unchecked.append("admission and pod traffic (\(answer.error ?? ""))")
    }
    evidence.probes = found.traffic.probes
    api.closingPolicies = found.traffic.policies
    api.podError = found.error.map(cluster.redacting)
    evidence.unchecked += found.traffic.unchecked
    evidence.api = .given(api)
  }

  /// Checks whether unreachable machines with a Ready node are still running.
  func addLeases(to evidence: inout Evidence, _ clients: ClusterClients) async throws {
    let hosts: [HostEvidence] = evidence.hosts
    let silent: [Int] = hosts.indices.filter {
      hosts[$0].fault != nil && hosts[$0].node?.isReady == true
    }
    let renews: [Bool] = try await silent.concurrentMap(limit: 64) { index in
      try await SignsOfLife(clients: clients).renewsLease(nodeName(hosts[index].name)).value == true
    }
    for (index, found) in zip(silent, renews) { evidence.hosts[index].renewsLease = found }
  }

  /// Adds the changes that `up` would make, if they could explain or repair what is broken.
  package func addPlan(to evidence: inout Evidence) async throws {
    guard evidence.needsPlan, stateReader.cluster.kubernetes.version != .unspecified else { return }
    let what: String = "differences from the spec"
    guard !evidence.hosts.contains(where: { $0.sample?.hangs == true }) else {
      return evidence.unchecked.append("\(what) (a file system hangs)")
    }
    let answer: Response<PlannedChanges> = try await Response(within: limit * 8) {
      try PlannedChanges(
        try await stateReader.silenced.observer(for: .up).observe(),
        stateReader.state
      )
    }
    evidence.planned = answer.value
    if let why = answer.error {
      evidence.unchecked.append("\(what) (\(why.prefix { $0 != "\n" }))")
    }
  }

  /// Reads the logs that the findings so far refer to, and recent changes on the suspect hosts.
  func addLogs(to evidence: inout Evidence) async throws {
    let wanted = Dictionary(grouping: evidence.findings.filter { $0.log != nil }) { $0.host ?? "" }
    let answering: Set<String> = Set(
      evidence.hosts.filter { $0.sample?.hangs == false }.map(\.name)
    )
    let names: Set<String> = answering.intersection(evidence.suspects + wanted.keys)
    let addresses: [IPAddress] = evidence.trafficAddresses
    let found = try await stateReader.fleet.each(of: Array(names)) { member in
      let units = (wanted[member.spec.name] ?? []).compactMap(\.log).distinct
      let script: String =
        HostSample.script(forLogsOf: units)
        + HostSample.script(forChangesOn: member.spec, in: cluster, towards: addresses)
      return Redactor(ClusterSecrets(of: cluster, state: stateReader.state).values).redact(
        try await member.output(of: script)
      )
    }
    for (index, host) in evidence.hosts.enumerated() {
      var lines: [String: [String]] = [:]
      for line in ((try? found[host.name]?.get()) ?? "").split(separator: "\n").prefix(900) {
        let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
        if parts.count == 2 { lines[parts[0], default: []].append(parts[1]) }
      }
      evidence.hosts[index].changes = HostChanges(lines.removeValue(forKey: "changed") ?? [])
      evidence.hosts[index].logs = lines
    }
  }
}

extension HostConflict {
  fileprivate init(_ blocker: HostPreflightFailure) {
    let kind: Kind =
      switch blocker.kind {
      case .address: .address
      case .space: .space
      case .breaking: .breaking
      case .doubt: .doubt
      }
    self.init(kind, blocker.failure)
  }
}
