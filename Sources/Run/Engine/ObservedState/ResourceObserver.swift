// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Facts
import Planner
import Resources
import Spec
import Values

/// Renders the resources that hosts should have, and reads those that they have.
struct ResourceObserver: Sendable {
  let stateReader: StateReader
  let run: RunContext

  private var intent: Intent { run.intent }
  private var cluster: ClusterSpec { stateReader.cluster }
  private var state: StateDirectory { stateReader.state }
  private var events: EventSink { stateReader.events }

  /// Returns the desired state of each host.
  func desired(
    _ observedState: ObservedState,
    _ controlPlane: any ControlPlane,
    _ files: RegistryFiles,
    _ naming: MemberNaming
  )
    async throws -> [String: [StagedResource]]
  {
    await events(.reading("binaries"))
    let contexts = try await stateReader.renderer.contexts(
      observedState,
      controlPlane,
      files,
      naming: naming
    )
    let pairs = try await contexts.concurrentMap {
      ($0.host.name, try stateReader.inputs.resources($0))
    }
    let desired = Dictionary(uniqueKeysWithValues: pairs)
    try await UnknownReleaseCheck(cluster: observedState.cluster, events: events)
      .validateWithBinaries(
        desired
      )
    return desired
  }

  /// Reads the state of each host's resources, and checks the connection of EKS workers.
  func hostStates(_ desired: [String: [StagedResource]], _ observedState: ObservedState)
    async throws
    -> [HostState]
  {
    await events(.reading("observe"))
    let seen = try await stateReader.fleet.all(of: Array(desired.keys)) { member in
      let host = member.spec.name
      let all: [StagedResource] = desired[host] ?? []
      let answer = try await member.access.observe(
        (intent.reading == .newcomers
          ? JoinScope.observed(of: all, on: host, in: observedState) : all)
          .map(\.resource),
        observedState.eks.map { ConnectionCheck(of: host, $0) }
      )
      await events(.hostDone(phase: "observe", host: host))
      return answer
    }
    let hosts = cluster.hosts.map(\.name).filter { desired[$0] != nil }
    let faults = hosts.flatMap { seen[$0]?.faults ?? [] }
    guard faults.isEmpty else { throw Failures(faults) }
    let wanted = try await stateReader.artifacts.comparable(
      desired,
      with: seen.mapValues { $0.found },
      progress: stateReader.artifactEvents
    )
    // Only `up` uses the Node objects, because after a restore they are out of date.
    let nodes: [RunningCluster.Node] = intent.appliesSpec ? observedState.running?.nodes ?? [] : []
    let limits: [String: Int?] = Dictionary(nodes.map { ($0.name, $0.maxPods) }) { $1 }
    let edited: [String] = try state.read().editedKubelets(among: cluster.hosts)
    let rebuilt: [String: Rebuild] = try await rebuilds(among: wanted, observedState)
    return try await hosts.concurrentMap { host in
      HostState(
        host,
        wanted[host] ?? [],
        seen[host]?.found ?? [:],
        observedState.manifests[host] ?? [],
        podLimit: limits[host, default: nil],
        policies: observedState.facts[host]?.setup?.managerPolicies ?? [],
        editsManagers: edited.contains(host),
        rebuild: rebuilt[host]
      )
    }
  }

  /// Returns the rebuilds of this run; a new host has no state to discard.
  private func rebuilds(among desired: [String: [StagedResource]], _ observedState: ObservedState)
    async throws
    -> [String: Rebuild]
  {
    guard intent.appliesSpec || intent.reading == .newcomers else { return [:] }
    let named: [String] = try run.rebuilds + (intent.appliesSpec ? state.read().rebuilds ?? [] : [])
    let hosts: [String] = observedState.workers.filter {
      named.contains($0) && !observedState.isNew($0)
    }
    guard !hosts.isEmpty else { return [:] }
    return try await stateReader.fleet.all(of: hosts) { member -> Rebuild in
      let name: String = member.spec.name
      var rebuild: Rebuild = Rebuild(
        of: member.spec,
        desired: (desired[name] ?? []).map(\.resource),
        facts: observedState.facts[name]
      )
      guard let script = rebuild.riskScript else { return rebuild }
      let answer: String = try await member.output(of: script, within: .seconds(60))
      rebuild.losesOtherNamespaces = answer.split(separator: "\n").contains { $0 == Rebuild.risk }
      return rebuild
    }
  }
}
