// SPDX-License-Identifier: Apache-2.0

package import Components
import Resources
import Spec
import Values

/// Orders the changes of all hosts into stages and batches.
package enum Planner {
  /// Returns the stages in which something changes.
  ///
  /// Hosts that are `joining` a running etcd cluster change one at a time, before the existing
  /// members, or after them with `joinLast`. Among the members, the `unhealthy` change first, and
  /// the `leader` last. With `restartsTogether`, control planes and members do not wait for each
  /// other. A nil `workersAtOnce` means a tenth of the workers. `notReady` lists the workers whose
  /// nodes do not work now.
  package static func stages(
    hosts: [HostState],
    objects: [Stage: [ObjectChange]],
    joining: [String] = [],
    joinLast: Bool = false,
    unhealthy: [String] = [],
    leader: String? = nil,
    restartsTogether: Bool = false,
    workersAtOnce: Int? = nil,
    notReady: Set<String> = []
  ) -> [PlannedStage] {
    let unregistered = Set((objects[.nodes] ?? []).compactMap(\.unregisteredHost))
    let hosts = hosts.map { unregistered.contains($0.host) ? $0.registeringAgain() : $0 }
    let changes = hosts.map(changesByStage)
    return Stage.allCases.map { stage in
      var pending = zip(hosts, changes).compactMap { host, changes in
        changes[stage].map { (host, HostPlan(host: host.host, changes: $0)) }
      }
      if stage == .etcd {
        // A member that an interrupted run stopped must work again before the other members can
        // stop. Each time the leader stops, etcd accepts no writes for a moment.
        let broken = pending.filter { unhealthy.contains($0.0.host) }
        let healthy = pending.filter { !unhealthy.contains($0.0.host) }
        pending =
          broken + healthy.filter { $0.0.host != leader } + healthy.filter { $0.0.host == leader }
      }
      return PlannedStage(
        stage: stage,
        batches: stage >= .workers
          ? WorkerBatches(size: workersAtOnce, notReady: notReady).batches(of: pending)
          : batches(
            of: pending,
            in: stage,
            joining: joining,
            joinLast: joinLast,
            restartsTogether: restartsTogether
          ),
        objects: objects[stage] ?? []
      )
    }.filter { $0.changeCount > 0 }
  }

  /// Returns the units that must not stop on two hosts at once.
  private static func guardedUnits(of stage: Stage) -> [String] {
    guard stage == .etcd || stage == .controlPlane else { return [] }
    return HostService.all().filter { $0.role == stage.role }.map(\.unit)
  }

  private static let etcdUnit = ResourceID(kind: Unit.kind, name: "etcd.service")
  static let kubeletUnit = ResourceID(kind: Unit.kind, name: "kubelet.service")

  /// Returns the hosts in batches.
  ///
  /// Hosts whose guarded units do not run yet start together, because a new etcd cluster needs a
  /// majority. Hosts that already run them follow one at a time, so that quorum and the API stay
  /// available. Hosts that lose a role come last. etcd stops only after the API servers, which
  /// restart with the addresses of the other members.
  private static func batches(
    of hosts: [(state: HostState, plan: HostPlan)],
    in stage: Stage,
    joining: [String],
    joinLast: Bool,
    restartsTogether: Bool
  ) -> [[HostPlan]] {
    let guarded = guardedUnits(of: stage).map { ResourceID(kind: Unit.kind, name: $0) }
    var together: [HostPlan] = []
    var oneByOne: [HostPlan] = []
    var retiring: [HostPlan] = []
    let new =
      stage == .etcd
      ? joining.compactMap { host in hosts.first { $0.plan.host == host }?.plan } : []
    if !joinLast { oneByOne = new }
    for (state, whole) in hosts where stage != .etcd || !joining.contains(whole.host) {
      var plan = whole
      let removals = plan.changes.filter {
        $0.action == .remove && state.removals[$0.id] != .withRestart(stage)
      }
      if !guarded.isEmpty,
        removals.count == plan.changes.count
          || removals.contains(where: { guarded.contains($0.id) })
      {
        retiring.append(plan)
        continue
      }
      if removals.contains(where: { $0.id == etcdUnit }) {
        retiring.append(HostPlan(host: plan.host, changes: removals))
        plan.changes.removeAll(where: removals.contains)
      }
      let runs =
        guarded.contains { state.observed[$0]?.attributes["active"] == "active" }
        || plan.changes.contains { $0.id.kind == StaticPod.kind }
      if runs, !restartsTogether { oneByOne.append(plan) } else { together.append(plan) }
    }
    if joinLast { oneByOne += new }
    return (together.isEmpty ? [] : [together]) + (oneByOne + retiring).map { [$0] }
  }

  private static func changesByStage(of host: HostState) -> [Stage: [Change]] {
    var stageOf: [ResourceID: Stage] = [:]
    for item in host.desired { stageOf[item.resource.id] = item.stage }
    let retirement = retirement(of: host)
    let leaves = host.changes.contains { $0.id == kubeletUnit && $0.action == .remove }
    let stays = stageOf[kubeletUnit] != nil && host.observed[kubeletUnit]?.exists == true
    if stays {
      let removals = host.changes.filter { $0.action == .remove }.map(\.id)
      for id in KubeProxy.leaving(among: removals) { stageOf[id] = .addons }
    }
    return Dictionary(grouping: host.changes) { change -> Stage in
      // On a host that stops being a node, services that other hosts take over are removed first,
      // and the rest in the workers stage, when its pods can move. On a host that stays a node,
      // packages and binaries also wait for that stage, because its services use them until they
      // restart.
      let stage =
        stageOf[change.id]
        ?? (leaves && !successive.contains(change.id) || stays && used.contains(change.id.kind)
          ? .workers : retirement)
      return switch host.removals[change.id] {
      case .withRestart(let own): own
      case .notBefore(let earliest): max(earliest, stage)
      case nil: stage
      }
    }
  }

  private static let used = [Package.kind, Binary.kind]

  /// The units that stop once their replacement has taken over.
  private static let successive = Set(
    (guardedUnits(of: .controlPlane) + guardedUnits(of: .etcd) + [LocalLoadBalancer.unit])
      .map { ResourceID(kind: Unit.kind, name: $0) }
  )

  /// Returns the stage that removes resources from the host.
  ///
  /// Removals normally come in the first stage, to free ports and names. They come later if other
  /// hosts must first take over a role.
  private static func retirement(of host: HostState) -> Stage {
    let removed = Set(host.changes.filter { $0.action == .remove }.map(\.id))
    func isUnit(_ name: String, in ids: some Sequence<ResourceID>) -> Bool {
      ids.contains(ResourceID(kind: Unit.kind, name: name))
    }
    let guarded = guardedUnits(of: .controlPlane) + guardedUnits(of: .etcd)
    if guarded.contains(where: { isUnit($0, in: removed) }) { return .controlPlane }
    // The local load balancer stops when the kubelet switches to another API server: a local API
    // server on the same port, or the server in its new kubeconfig.
    if isUnit(LocalLoadBalancer.unit, in: removed) {
      let becomesServer = isUnit("kube-apiserver.service", in: host.desired.map(\.resource.id))
      return becomesServer ? .controlPlane : .workers
    }
    return .prepare
  }
}
