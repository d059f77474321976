// SPDX-License-Identifier: Apache-2.0

package import Components
package import Resources
import Spec
package import Values

/// The desired and observed state of one host, and the changes between them.
package struct HostState: Sendable {
  package var host: String
  package var desired: [StagedResource]
  package var observed: [ResourceID: Observation]
  /// All changes of the host in the order to apply them, removals first.
  package var changes: [Change]
  /// nil unless the run discards the state of the host's node.
  @Boxed package private(set) var rebuild: Rebuild?
  /// The removals that are postponed to the stage of the service that uses the resource.
  var removals: [ResourceID: ServiceFiles.Removal] = [:]

  package init(
    host: String,
    desired: [StagedResource],
    observed: [ResourceID: Observation],
    changes: [Change]
  ) {
    self.host = host
    self.desired = desired
    self.observed = observed
    self.changes = changes
  }

  /// Returns the state without the changes of `stage`, which another run makes.
  package func without(_ stage: Stage) -> HostState {
    let later = Set(desired.filter { $0.stage == stage }.map(\.resource.id))
    var state = self
    state.changes.removeAll { later.contains($0.id) || removals[$0.id]?.stage == stage }
    return state
  }
}

extension HostState {
  /// The services that write to their node only when they start: the kubelet creates it, and the
  /// daemon of a pod network adds its address.
  private static let registering = Set(
    (CNIType.allCases.compactMap { NetworkSpec(cni: $0).podNetwork?.daemon?.unit })
      .map { ResourceID(kind: Unit.kind, name: $0) } + [Planner.kubeletUnit]
  )

  /// Returns the state with the restarts that re-register a deleted node.
  func registeringAgain() -> HostState {
    restarting(
      Self.registering,
      summary: "the cluster does not have its node",
      reason: "A node registers only when its services start."
    )
  }

  /// Returns the state with the restart that recreates Kubernetes' built-in roles and bindings.
  func restoringBuiltInRoles() -> HostState {
    restarting(
      [ResourceID(kind: Unit.kind, name: "\(APIServer.name).service")],
      summary: "built-in roles or bindings are missing",
      reason: "An API server creates them only when it starts."
    )
  }

  private func restarting(_ units: Set<ResourceID>, summary: String, reason: String) -> HostState {
    var state = self
    for id in desired.map(\.resource.id) where units.contains(id) {
      guard !changes.contains(where: { $0.id == id && $0.action != .update }) else { continue }
      state.changes.removeAll { $0.id == id }
      state.changes.append(Change(id: id, action: .restart, summary: summary, reason: reason))
    }
    state.changes = state.changes.addingRestarts(of: desired.map(\.resource))
    return state
  }

  /// Compares a host's desired resources with its actual resources and its manifest.
  ///
  /// `podLimit` is the number of pods that its node accepts now, if the API has reported it.
  /// `policies` are the resource manager policies in the kubelet's state files. `editsManagers`
  /// means that the spec's resource manager settings differ from those that `adopt` found.
  package init(
    _ host: String,
    _ desired: [StagedResource],
    _ observed: [ResourceID: Observation],
    _ manifest: [ManifestEntry],
    podLimit: Int? = nil,
    policies: [String] = [],
    editsManagers: Bool = false,
    rebuild: Rebuild? = nil
  ) {
    let files = ServiceFiles(desired, observed, manifest)
    let wanted = files.desired.map {
      StagedResource($0.stage, $0.resource.keeping(observed[$0.resource.id]))
    }
    let changes = HostScript.changes(
      desired: wanted.map(\.resource),
      observed: rebuild?.remains(of: observed) ?? observed,
      manifest: manifest
    ).map { rebuild?.marking($0) ?? $0 }
    self.init(host: host, desired: wanted, observed: observed, changes: changes)
    removals = files.removals
    self.rebuild = rebuild
    if observed[Planner.kubeletUnit]?.exists == true {
      self.changes = changes.map { ExistingPodIPs.keeping(in: $0) }
    }
    markStaleKubeletState(policies, isEdited: editsManagers)
    markPodLimit(running: podLimit, manifest)
    markDockerRestart()
  }

  /// Only Kubewright's own settings are known to have `live-restore`.
  private mutating func markDockerRestart() {
    let unit = ResourceID(kind: Unit.kind, name: RuntimeEngine.docker.unit)
    guard let index = changes.firstIndex(where: { $0.id == unit && $0.action == .restart }),
      observed[Planner.kubeletUnit]?.exists == true, file("/docker/daemon.json") == nil
    else { return }
    changes[index].stopsContainers = true
  }

  /// Returns a file's current and desired contents; nil if either is unknown.
  func contents(of usualPath: String) -> (id: ResourceID, old: [UInt8], new: [UInt8])? {
    guard let file = file(usualPath), let found = observed[file.id] else { return nil }
    // Contents are read only if they differ.
    let isSame: Bool = found.attributes["sha256"] == file.digest.hex
    return (isSame ? file.bytes : found.content).map { (file.id, $0, file.bytes) }
  }

  private func file(_ usualPath: String) -> File? {
    for item in desired {
      if case .file(let file) = item.resource, file.path.hasSuffix(usualPath) { return file }
    }
    return nil
  }

  private mutating func markStaleKubeletState(_ policies: [String], isEdited: Bool) {
    guard let config = file(ResourceManagers.configuration),
      let unit = file("/system/\(Planner.kubeletUnit.name)"),
      let first = changes.firstIndex(where: { $0.id == config.id || $0.id == unit.id }),
      let wanted = ResourceManagers(config: config.bytes, unit: unit.bytes)
    else { return }
    if let config = contents(of: config.path), let unit = contents(of: unit.path),
      let previous = ResourceManagers(config: config.old, unit: unit.old)
    {
      guard previous != wanted else { return }
    } else {
      // An adopted kubelet may have its settings in any file, so use the policies in its state
      // files.
      guard observed[Planner.kubeletUnit]?.exists == true,
        isEdited || !wanted.policies.isSuperset(of: policies)
      else { return }
    }
    changes[first].staleState = ResourceManagers.state
    changes[first].summary += "; the kubelet forgets which CPUs and memory its pods have"
  }

  private mutating func markPodLimit(running: Int?, _ manifest: [ManifestEntry]) {
    guard let config = file(ResourceManagers.configuration),
      let first = changes.firstIndex(where: {
        $0.id == config.id && $0.action == .update
          || $0.id == Planner.kubeletUnit && $0.action == .restart
      })
    else { return }
    // Neither source of the previous limit is reliable alone: flags may override the configuration
    // file of an adopted kubelet, and `podsPerCore` may lower the number that the API reports.
    let own: [UInt8]? =
      manifest.contains { $0.id == config.id } ? observed[config.id]?.content : nil
    let previous: Int = max(running ?? 0, Kubelet.podLimit(in: own ?? config.bytes))
    changes[first].changesPodLimit = previous != Kubelet.podLimit(in: config.bytes)
  }

  /// Whether an API server runs on the host, as a service or still as a static pod of kubeadm.
  package var mayRunAPIServer: Bool {
    observed[ResourceID(kind: Unit.kind, name: "\(APIServer.name).service")]?.attributes["active"]
      == "active"
      || changes.contains { $0.id == ResourceID(kind: StaticPod.kind, name: APIServer.name) }
  }
}
