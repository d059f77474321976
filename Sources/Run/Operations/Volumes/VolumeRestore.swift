// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Planner
import Spec
import Values

/// The part of a cluster's restore that brings volumes back.
///
/// Hosts receive the data while the cluster still runs. It goes in place when the restored API
/// serves, before any kubelet starts.
struct VolumeRestore: Sendable {
  let stateReader: StateReader
  /// Guarded, so that no script runs on a machine of another cluster.
  let fleet: Fleet
  let events: EventSink

  /// Returns the plan, and a warning for each host whose volumes must stay as they are.
  /// - Throws: `Failure` or `Failures` (`preflight`) if a host has no room for its volumes.
  func plan(_ saved: SavedVolumes) async throws -> (VolumePlan, warnings: [String]) {
    let all: [VolumePlacement] = saved.placements(on: try VolumeHosts(stateReader).nodes)
    let outcomes: Fleet.Outcomes<[Int]> = try await each(all) { host, own in
      try await host.checkRoom(
        own.map { ($0.copy.path, $0.copy.size) },
        remedy: "make room, or add --without-volumes and restore them with `kubewright volume`"
      )
      return zip(own, try await host.measure(own.map(\.copy.path))).compactMap {
        if case .measured = $1 { $0.copy.number } else { nil }
      }
    }
    let failures: [String: Failure] = outcomes.failures()
    let refusals: [Failure] = failures.sorted { $0.key < $1.key }.map(\.value).filter {
      $0.kind != .unreachable
    }
    guard refusals.isEmpty else { throw Failures(refusals) }
    var plan = VolumePlan()
    plan.placements = all.filter { failures[$0.host] == nil }
    plan.replacing = Set(outcomes.values.flatMap { (try? $0.get()) ?? [] })
    let warnings: [String] = failures.keys.sorted().map {
      "\($0) does not answer, so its volumes are not restored; if it is lost, remove it from the spec"
    }
    return (plan, warnings)
  }

  func receive(_ placements: [VolumePlacement], from backup: BackupVolumes) async throws {
    try await backup.read(placements.map(\.copy)) { copy, archive in
      guard let host = placements.first(where: { $0.copy == copy })?.host, let member = fleet[host]
      else { return }
      await events(
        .phase("send \(TerminalText.escape(copy.claim)) (\(copy.size)) to \(host)")
      )
      try await HostVolumes(member, among: placements.filter { $0.host == host }.map(\.copy.path))
        .receive(copy.path, from: archive)
    }
  }

  func discard(_ placements: [VolumePlacement]) async {
    await Task {
      _ = try? await each(placements) { await $0.discard($1.map(\.copy.path)) }
    }.value
  }

  /// Puts the received data in place, and binds the volumes that have moved; it can be repeated.
  func place(_ placements: [VolumePlacement], stamp: String) async throws {
    await events(.phase("put volumes in place"))
    for placement in placements where fleet[placement.host] == nil {
      let claim: String = TerminalText.escape(placement.copy.claim)
      await events(
        .note("warning: \(claim) is not restored, because \(placement.host) has left the spec")
      )
    }
    let outcomes: Fleet.Outcomes<[String]> = try await each(placements) {
      try await $0.place($1.map(\.copy.path).distinct, stamp: stamp)
    }
    var failures: [Failure] = []
    for (host, outcome) in outcomes.sorted(by: { $0.key < $1.key }) {
      switch outcome {
      case .success(let previous):
        for path in previous {
          await events(.note("\(host) keeps the previous data in \(path)"))
        }
      case .failure(var failure):
        failure.remedy = "fix the cause; or add --without-volumes, to start the cluster as it is"
        failures.append(failure)
      }
    }
    guard failures.isEmpty else { throw Failures(failures) }
    let binder = VolumeBinder(try await stateReader.recordedControlPlane().clients)
    for placement in placements where outcomes[placement.host] != nil {
      guard let node = placement.newNode else { continue }
      try await binder.move(placement.copy.volume, to: node)
    }
  }

  private func each<Value: Sendable>(
    _ placements: [VolumePlacement],
    _ work: @escaping @Sendable (HostVolumes, [VolumePlacement]) async throws -> Value
  ) async throws -> Fleet.Outcomes<Value> {
    try await fleet.each(of: placements.map(\.host)) { member in
      let own: [VolumePlacement] = placements.filter { $0.host == member.spec.name }
      return try await work(HostVolumes(member, among: own.map(\.copy.path)), own)
    }
  }
}

extension VolumeRestore {
  init(_ session: ClusterSession) {
    let reader: StateReader = session.stateReader
    self.init(stateReader: reader, fleet: reader.guardedFleet(), events: session.events)
  }
}
