// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import Spec

/// Something that a run has done to a simulated machine, in the API or on the operator's machine.
///
/// Objects have the names that plans give them.
enum RecordedEffect: Hashable {
  case wiped(String)
  case rebooted(String)
  case installed(ResourceID, on: String)
  case removed(ResourceID, from: String)
  case wrote(String)
  case deleted(String)
  /// The data of a host, a volume or a Secret is gone, or out of the cluster's reach.
  case lost(String)
  case evicted(from: String)
  /// A command, a Job or a hook.
  case ran(String)
  /// A node with pods is rebooted or wiped, or its kubelet is replaced or removed.
  case disrupted(String, by: String)

  var invariant: Invariant {
    switch self {
    case .wiped, .rebooted: .resetsAgreed
    case .installed, .wrote: .writesAgreed
    case .deleted, .removed: .deletionsAgreed
    case .lost: .lossesAgreed
    case .evicted: .evictionsAgreed
    case .ran: .commandsAgreed
    case .disrupted: .drainsKept
    }
  }
}

/// What the user expects of a run, from the plans that they were asked about or have saved.
///
/// It must not use Kubewright's own agreement, which it checks.
struct Expectation {
  let command: Command
  private let pods: PodsDuringUpgrade
  private var announced: Set<RecordedEffect> = []
  /// The hosts whose pods stay without a drain.
  private var staying: Set<String> = []
  private var hasAgreed = false

  init(of command: Command = .up, pods: PodsDuringUpgrade = .move) {
    self.command = command
    self.pods = pods
  }

  mutating func read(_ plan: ClusterPlan) {
    hasAgreed = true
    if command != .upWithoutDestroying { announced.formUnion(plan.losses.map { .lost($0.name) }) }
    for host in plan.leaving.map(\.host) {
      announced.formUnion([.wiped(host), .deleted("node/\(host)")])
    }
    for part in plan.stages.flatMap(\.hosts) + plan.later.flatMap(\.hosts) {
      for change in part.changes {
        let id = change.id
        let host = part.host
        announced.insert(
          change.action == .remove ? .removed(id, from: host) : .installed(id, on: host)
        )
      }
    }
    for object in plan.stages.flatMap(\.objects) + plan.later.flatMap(\.objects) {
      let name = object.name
      announced.insert(object.action == .remove ? .deleted(name) : .wrote(name))
      // A Job is deleted before it runs again.
      if name.hasPrefix("job/"), object.action != .remove, object.parts == nil {
        announced.formUnion([.ran(name), .deleted(name)])
      }
    }
    var drained = plan.later.flatMap(\.drained)
    var kept = plan.later.flatMap { Array($0.staying.keys) }
    // The plan of a restore says that it drains no node.
    if plan.restored != nil { kept = Simulation.hosts }
    for step in plan.announcedSteps {
      switch step.action {
      case .drain: drained += step.hosts
      case .podsStay: kept += step.hosts
      case .reboot: announced.formUnion(step.hosts.map(RecordedEffect.rebooted))
      case .awaitCommand(let text): announced.insert(.ran(text))
      default: continue
      }
    }
    staying = staying.subtracting(drained).union(kept)
    announced.formUnion(drained.map { .evicted(from: $0) })
  }

  /// The text of a recovery or a rotation quotes its commands.
  mutating func read(text: String) {
    announced.formUnion(text.split(separator: "`").map { .ran(String($0)) })
  }

  func allows(_ happening: RecordedEffect) -> Bool {
    if announced.contains(happening) { return true }
    switch happening {
    // Stored hooks are a record that follows the chart; only running them needs consent.
    case .wrote(SimulatedChart.storedHooks), .deleted(SimulatedChart.storedHooks),
      .lost(SimulatedChart.storedHooks):
      return command.isProcedure || hasAgreed
    case .disrupted(let host, _): return pods == .stay || staying.contains(host)
    // Routes and firewall rules follow the hosts and roles that a plan has changed.
    case .installed(let id, _), .removed(let id, _):
      return command.isProcedure || hasAgreed && id.name.contains("kubewright-")
    // A node's rights go with it.
    case .wrote("clusterrolebinding/kubewright:workers:kube-proxy"):
      return command.isProcedure
        || announced.contains {
          if case .deleted(let name) = $0 { name.hasPrefix("node/") } else { false }
        }
    // The list of Kubewright's objects follows a plan; drains and repairs patch nodes.
    case .wrote(let name):
      let follows = name == "configmap/kubewright -n kube-system" || name.hasPrefix("node/")
      return command.isProcedure || hasAgreed && follows
    // A restore brings back nodes whose hosts are gone.
    case .deleted(let name):
      if case .revoke(let hosts) = command { return hosts.contains { name == "node/\($0)" } }
      return command.isRestore && name.hasPrefix("node/")
    case .wiped, .rebooted, .lost, .evicted, .ran: return false
    }
  }
}

extension World {
  /// Says yes to a plan.
  @discardableResult
  func agree(to plan: ClusterPlan) -> Bool {
    if SimulatedOperator.isShown { print("agreed:\n" + PlanText.render(plan, .brief)) }
    expectation.read(plan)
    return true
  }

  func agree(toText text: String) { expectation.read(text: text) }

  func witness(_ happening: RecordedEffect) {
    // The service asks nobody, so other rules apply.
    guard pool == nil else { return checkPool(after: happening) }
    if !expectation.allows(happening) { violate(happening.invariant, "\(happening)") }
  }

  /// Comes before something that the pods of a node should not be there for.
  func disrupt(_ name: String, by cause: String) {
    if hasPods(name) { witness(.disrupted(name, by: cause)) }
  }

  /// Comes before a host stops being a node.
  func retire(_ name: String, by cause: String) {
    disrupt(name, by: cause)
    witness(.lost(name))
    // A plan that is made without the API cannot name them.
    if expectation.allows(.lost("local volumes of \(name)")) { return }
    for etcd in etcds
    where !etcd.isGone && etcd.objects["/api/v1/nodes/\(name)"] != nil
      && etcd.objects[Self.volume(on: name)] != nil
    { witness(.lost("persistentvolume/disk-\(name)")) }
  }
}
