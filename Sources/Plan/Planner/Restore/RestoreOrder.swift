// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// The steps of a restore until the API is serving, and the steps that undo them.
///
/// One member and one API server start with the new data. Plans with the intents `startRestored`
/// and `finishRestore` do the rest.
package struct RestoreOrder {
  private let observedState: ObservedState
  private let record: RestoreRecord
  private let scripts: EtcdRestore
  private let stages: [PlannedStage]

  package init(_ observedState: ObservedState, _ record: RestoreRecord) {
    self.observedState = observedState
    self.record = record
    scripts = record.scripts(observedState)
    let hosts: [HostState] = observedState.hosts.map {
      $0.withServersStopped(observedState.manifests[$0.host] ?? []).withoutRemovals
    }
    stages = Planner.stages(hosts: hosts, objects: [:])
  }

  private var hosts: [String] { observedState.working.hosts.map(\.name) }

  /// The server hosts, including hosts that are losing a server role.
  private var servers: [String] { hosts.filter(observedState.hasServer) }

  private var apiServer: [String] {
    observedState.apiServers.contains(record.seed)
      ? [record.seed] : Array(observedState.apiServers.prefix(1))
  }

  private func plans(_ stage: Stage, on names: [String], _ choose: ([Change]) -> [Change])
    -> [HostPlan]
  {
    stages.filter { $0.stage == stage }.flatMap(\.hosts).filter { names.contains($0.host) }
      .map { HostPlan(host: $0.host, changes: choose($0.changes)) }.filter { !$0.changes.isEmpty }
  }

  private func change(_ plans: [HostPlan], in stage: Stage) -> [Step] {
    on(plans.map(\.host), .change(plans)).within(stage)
  }

  /// Whether a change of the first stage would cut running servers off from each other.
  private static func needsStop(_ change: Change) -> Bool {
    guard change.id.kind == File.kind else { return false }
    let path: String = change.id.name
    return path.hasSuffix(EtcdGuard.settings) || change.action == .update && isOfServers(path)
  }

  private static func isOfServers(_ path: String) -> Bool {
    ["/etc/etcd/", "/etc/kubernetes/"].contains { path.contains($0) }
  }

  /// The units that reload on changes in /etc/etcd or /etc/kubernetes, and so wait for the next
  /// plan.
  ///
  /// Before `switching`, they would read the old files, but record the configuration hash of the
  /// new ones.
  private var lateUnits: Set<ResourceID> {
    var units: Set<ResourceID> = []
    for case .unit(let unit) in observedState.hosts.flatMap(\.desired).map(\.resource)
    where unit.rereads.map(\.path).contains(where: Self.isOfServers) {
      units.insert(unit.id)
    }
    return units
  }

  /// The steps that download files or install packages; they run before the cluster stops.
  @StepList package var preparation: [Step] {
    let late: Set<ResourceID> = lateUnits
    let early: [HostPlan] = plans(.prepare, on: hosts) { changes in
      changes.filter { !Self.needsStop($0) && !late.contains($0.id) }
    }
    Step.Action.restore(.announce("prepare the hosts"))
    Step.Action.record(.agreed)
    observedState.identification
    observedState.delivery
    change(early, in: .prepare)
  }

  /// The steps from stopping the cluster to a serving API, with no download, chart, manifest,
  /// prompt or deletion.
  @StepList package var switching: [Step] {
    let files: [HostPlan] = plans(.prepare, on: servers) { $0.filter(Self.needsStop) }
    let member: [HostPlan] = plans(.etcd, on: [record.seed]) { $0 }
    // Apply only the changes up to the API server's unit. The controllers must not start yet: they
    // would treat all nodes as lost while the kubelets are stopped.
    let server: [HostPlan] = plans(.controlPlane, on: apiServer) { changes in
      Array(changes.reversed().drop { $0.id != HostState.apiServerUnit }.reversed())
    }
    observedState.delivery
    on(hosts, .restore(.run(.keep, scripts, arguments: Self.paths(files + member + server))))
    Step.Action.restore(.record(record, record.etcd))
    Step.Action.restore(.announce("stop the cluster"))
    on(hosts, .restore(.run(.stop, scripts)))
    if record.source.isMember {
      on(servers, .restore(.run(.close, scripts)))
      on([record.seed], .restore(.run(.refresh, scripts)))
    }
    on(servers, .restore(.run(.switch, scripts, arguments: [record.seed: ["seed"]])))
    Step.Action.restore(.announce("start the restored cluster"))
    change(files, in: .prepare)
    change(member, in: .etcd)
    on([record.seed], .wait(.etcdHealthy))
    change(server, in: .controlPlane)
    on(apiServer, .wait(.apiReady))
    Step.Action.restore(served)
  }

  private var served: RestoreStep {
    var next = record
    var etcd = record.etcd.after(.serve)
    next.phase = .serving
    etcd.release = observedState.cluster.kubernetes.version
    return .record(next, etcd)
  }

  private static func paths(_ plans: [HostPlan]) -> [String: [String]] {
    Dictionary(grouping: plans, by: \.host).mapValues { own in
      own.flatMap(\.changes).map(\.id)
        .filter { [File.kind, Binary.kind, Link.kind].contains($0.kind) }.map(\.name)
    }
  }

  /// Undoes `switching`, using only the data that the hosts have kept.
  @StepList package var undoing: [Step] {
    on(hosts, .restore(.run(.undo, scripts)))
    on(hosts, .restore(.run(.resume, scripts)))
    Step.Action.restore(.record(nil, record.former))
    on(hosts, .endRestore)
  }
}
