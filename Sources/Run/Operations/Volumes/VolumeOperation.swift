// SPDX-License-Identifier: Apache-2.0

import Engine
import Manifests
import Planner
import Platform
import Spec
import Values

/// Restores claims from a backup, or moves them to another host, while the cluster runs.
package struct VolumeOperation: Sendable {
  package enum Source: Sendable {
    case file(BackupVolumes)
    case repository(OffsiteReader)
  }

  package struct Request: Sendable {
    let namespace: String
    let names: [String]
    let host: String?
    package var source: Source?

    /// - Throws: `Failure` (`invalidInput`) unless all claims are `NAMESPACE/NAME` of one namespace.
    package init(claims: [String], to host: String?) throws {
      let parts: [[Substring]] = claims.distinct.map { $0.split(separator: "/") }
      guard parts.allSatisfy({ $0.count == 2 }), Set(parts.map { $0[0] }).count == 1 else {
        throw Failure(
          .invalidInput,
          "name claims of one namespace, each as NAMESPACE/NAME",
          remedy: "`kubectl get pvc --all-namespaces` lists them"
        )
      }
      namespace = String(parts[0][0])
      names = parts.map { String($0[1]) }
      self.host = host
    }
  }

  private let session: ClusterSession
  private let request: Request
  private let timeout: Duration

  package init(_ session: ClusterSession, _ request: Request, timeout: Duration) {
    self.session = session
    self.request = request
    self.timeout = timeout
  }

  /// Makes the change if the user `agrees`, and returns when the claims' pods are Ready.
  /// - Throws: `Failure`; running it again continues.
  package func run(agrees: (VolumeChange) async throws -> Bool) async throws {
    guard session.cluster.manages(.servers) else {
      throw Failure(.invalidInput, "Kubewright does not manage the volumes of an EKS cluster")
    }
    _ = try await session.perform(.changeVolumes, timeout: timeout) {
      try await Self($0, request, timeout: timeout).plan()
    } agrees: {
      try await agrees($0)
    }
  }

  private func plan() async throws -> Procedure<VolumeChange> {
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    let planner = VolumePlanner(
      clients: clients,
      places: try VolumeHosts(session.stateReader),
      inventory: try await VolumeInventory(clients),
      fleet: session.stateReader.guardedFleet(),
      state: session.state
    )
    let change: VolumeChange = try await planner.plan(request)
    let pods = ClaimPods(of: request.names, in: request.namespace, clients)
    let health = HealthCheck(clients: clients, timeout: timeout, events: session.events)
    let replace = ProcedureStep("change volumes") {
      try await self.replace(change, planner, pods, health)
    }
    let wait = ProcedureStep("wait for pods", .reads) {
      let stopped: [PodView] = change.isEmpty ? [] : change.pods
      try await health.until("the pods of the volume are Ready", host: nil) {
        // The scheduler may have sent a new pod after the volume, before it knew of the change.
        if !change.rebound.isEmpty { _ = try await pods.remove(exceptOn: change.node) }
        return ClaimPods.complaint(about: try await pods.read(), after: stopped)
      }
    }
    return Procedure(plan: change, steps: change.isEmpty ? [wait] : [replace, wait])
  }

  private func replace(
    _ change: VolumeChange,
    _ planner: VolumePlanner,
    _ pods: ClaimPods,
    _ health: HealthCheck
  ) async throws {
    let target: HostVolumes = try planner.volumes(on: change.host)
    let binder = VolumeBinder(planner.clients)
    let paths: [String] = change.changing.map(\.path)
    let stamp: String = Timestamp.now().basic
    var released: [VolumeChange.Item] = change.items.filter(\.isReleased)
    var mayBePartial: Bool = false
    do {
      try await change.backup?.read(change.items.compactMap(\.copy)) { copy, archive in
        guard let item = change.items.first(where: { $0.copy == copy }) else { return }
        await announce(item, to: change.host)
        try await target.receive(item.path, from: archive)
      }
      released = change.rebound
      for item in released { try await binder.release(item.object) }
      await session.events(.phase("stop the pods"))
      try await health.until("the pods of the volume have ended", host: nil) {
        try await pods.remove(exceptOn: nil).first.map {
          TerminalText.escape("the pod \($0.qualifiedName) still runs")
        }
      }
      for item in change.changing where item.copy == nil {
        let origin: HostVolumes = try planner.volumes(on: item.origin ?? "")
        await announce(item, to: change.host)
        try await target.receive(item.path) { try await origin.send(volume: item.path, to: $0) }
      }
      mayBePartial = true
      for path in try await target.place(paths, stamp: stamp) {
        await session.events(.note("\(change.host) keeps the previous data in \(path)"))
      }
    } catch {
      // This waits for a replacement that has begun, so no pod starts in the middle of it.
      await target.discard(paths)
      // Pods must not start on half of the data, which this run or an earlier one may have left.
      let kept: [VolumeChange.Item] = released.filter {
        $0.origin == change.host && $0.copy != nil && (mayBePartial || $0.isReleased)
      }
      for item in kept {
        await session.events(
          .note("warning: \(item.claim) has no volume until you repeat the command")
        )
      }
      await rollBack(released.filter { item in !kept.contains { $0.claim == item.claim } }, binder)
      throw error
    }
    // Ctrl-C must not leave a claim without its volume.
    try await Task {
      for item in change.rebound {
        do {
          try await binder.bind(item.object, to: item.origin == change.host ? nil : change.node)
        } catch var failure as Failure {
          failure.remedy = "run the same command again: until then, \(item.claim) has no volume"
          throw failure
        }
      }
      for item in change.changing { await retire(item, after: change, planner, stamp: stamp) }
    }.value
  }

  /// Renames the files on the previous host, where a restored cluster would otherwise find them.
  private func retire(
    _ item: VolumeChange.Item,
    after change: VolumeChange,
    _ planner: VolumePlanner,
    stamp: String
  ) async {
    guard let origin = item.origin, origin != change.host else { return }
    let others: [String] =
      planner.inventory.paths(on: origin, planner.places, except: change.items.map(\.object.name))
    var note: String =
      "warning: \(origin) may have outdated files in \(TerminalText.escape(item.path))"
    if !SavedVolumes.collides(item.path, with: others) {
      do {
        let path: String = try await planner.volumes(on: origin).retire(item.path, stamp: stamp)
        note = "\(origin) keeps its files in \(path)"
      } catch {
        note += ": \(Failure.reason(of: error))"
      }
    }
    await session.events(.note(note))
  }

  private func announce(_ item: VolumeChange.Item, to host: String) async {
    await session.events(.phase("send \(item.claim) (\(item.size)) to \(host)"))
  }

  /// Lets the pods start again where they were, also after Ctrl-C.
  private func rollBack(_ items: [VolumeChange.Item], _ binder: VolumeBinder) async {
    await Task {
      for item in items {
        do {
          guard try await binder.find(item.object.name)?.isReleased == true else { continue }
          try await binder.release(item.object)
          try await binder.bind(item.object, to: nil)
          await session.events(.note("\(item.claim) is bound as before"))
        } catch {
          await session.events(
            .note("warning: \(item.claim) has no volume until you repeat the command: \(error)")
          )
        }
      }
    }.value
  }
}
