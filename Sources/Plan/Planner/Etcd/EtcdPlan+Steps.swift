// SPDX-License-Identifier: Apache-2.0

package import Components
import Resources
import Spec
package import Values

extension EtcdPlan {
  /// Clears alarms, promotes learners and removes dead members, before any of `hosts` changes.
  package func firstSteps(changing hosts: [String]) -> [EtcdStep] {
    let steps =
      promotions(learners.filter { !hosts.contains($0) }) + removals(leaving.filter(leavesFirst))
    return healing + (steps.isEmpty ? [] : moves + steps)
  }

  /// Whether a batch changes before an alarm is cleared, because the batch may raise the quota or
  /// start a member.
  ///
  /// Upgrades and membership changes need writes, so they run after the alarm is cleared.
  func precedesHealing(_ batch: [HostPlan]) -> Bool {
    !healing.isEmpty && moved.isEmpty
      && batch.allSatisfy { !$0.changesBinary && !(joining + learners).contains($0.host) }
  }

  package func steps(before batch: [HostPlan], in stage: Stage) -> [EtcdStep] {
    let names = hosts.map(\.name)
    if stage == .controlPlane {
      // If a host loses the etcd role, its member is removed right before etcd stops there.
      let ending = batch.filter {
        $0.changes.contains { $0.action == .remove && $0.id.name == "etcd.service" }
      }
      return retiring.filter { ending.map(\.host).contains($0.name) }.map { member in
        let others = (names + retiring.map(\.name)).filter { $0 != member.name }
        return EtcdStep(.retire(member: member.id), [member.name], asking: others)
      }
    }
    guard stage == .etcd else { return [] }
    let new = batch.map(\.host).filter { joining.contains($0) && !unstarted.contains($0) }
    var steps = moves + new.map { EtcdStep(.add, [$0], asking: present) }
    // Learners do not count for quorum.
    let stopping = batch.hosts { !(joining + learners).contains($0.host) && $0.stopsMember }
    let voters = names.filter { !postponed.contains($0) }
    if Quorum(of: voters.count).survivesOne, voters.contains(where: stopping.contains) {
      steps.append(EtcdStep(.awaitQuorum, stopping, asking: voters))
    }
    let upgraded = batch.hosts(where: \.changesBinary)
    steps += stopping.filter(upgraded.contains).map { EtcdStep(.checkpoint, [$0]) }
    return steps
  }

  package func steps(after batch: [HostPlan], in stage: Stage) -> [EtcdStep] {
    stage == .etcd ? promotions(batch.map(\.host).filter((joining + learners).contains)) : []
  }

  /// The steps that end the etcd stage.
  ///
  /// Working members outside the spec are removed only here, because quorum may need them until
  /// then.
  package var lastSteps: [EtcdStep] {
    moves + removals(leaving.filter { !leavesFirst($0) })
      + (record.phase == .running ? [] : [EtcdStep(.record)])
  }

  /// The steps that update the peer URLs of members whose hosts have new addresses.
  ///
  /// The update needs quorum, which may be missing while moved members cannot find each other. Any
  /// restart may restore it, so these steps are repeated between batches.
  private var moves: [EtcdStep] {
    moved.sorted { $0.key < $1.key }.map { EtcdStep(.move(member: $1), [$0], asking: present) }
  }

  private func promotions(_ hosts: [String]) -> [EtcdStep] {
    hosts.map { EtcdStep(.promote, [$0], asking: present) }
  }

  private func removals(_ members: [Removal]) -> [EtcdStep] {
    members.map { EtcdStep(.remove(member: $0.id), [$0.name], asking: present) }
  }

  /// The remedy if a member does not start because another member's host has lost the role.
  package var advice: Remedy? {
    missing.isEmpty ? nil : "if these hosts had members: \(EtcdPlanError.returning(missing))"
  }

  /// Checks that the plan starts etcd on every host that joins, and repairs etcd for the hosts that
  /// wait.
  /// - Throws: `Failure` (`state`).
  package func requireStart(in plan: ClusterPlan) throws {
    let repaired = plan.stages.filter { $0.stage <= .etcd }.flatMap(\.hosts).map(\.host)
    if let host = postponed.first, Set(repaired).isSubset(of: postponed) {
      throw EtcdPlanError.cannotJoin(host, rescue)
    }
    let started = plan.stages.filter { $0.stage == .etcd }.flatMap(\.hosts).map(\.host)
    for host in joining where !started.contains(host) { throw EtcdPlanError.runsWithoutData(host) }
  }

  /// The changes as lines of a plan.
  package var changes: [ObjectChange] {
    func lines(_ action: Change.Action, _ names: [String], _ summary: String, _ why: String)
      -> [ObjectChange]
    {
      names.map { .init(action: action, name: "etcd-member/\($0)", summary: summary, reason: why) }
    }
    let gone = leaving.map { member in
      let summary =
        member.hasLostData
        ? "its data is gone"
        : "not a host of the spec with the role etcd"
          + (member.reason == .silent ? ", and does not answer" : "")
      return lines(.remove, [member.name], summary, "A dead or unwanted member counts for quorum.")
    }
    var joins =
      lines(.create, joining, "joins the existing members", "Each host with the role etcd does.")
      + lines(
        .create,
        postponed,
        "joins when the others work again",
        "This run repairs them first."
      )
      + lines(.update, learners, "becomes a voting member", "A learner does not count for quorum.")
    for index in joins.indices { joins[index].parts = [.other("join")] }
    let others = [
      joins,
      lines(
        .update,
        moved.keys.sorted(),
        "gets the new address of its host",
        "Others connect there."
      ),
      lines(
        .remove,
        retiring.map(\.name),
        "leaves after the others have its data",
        "Its host has lost the role."
      ),
    ]
    let full = ObjectChange(
      action: .update,
      name: "etcd-database",
      summary: "is full: compact it, defragment each member, disarm the alarm",
      reason: "With the alarm NOSPACE, nothing in the cluster can change."
    )
    let corrupt = ObjectChange(
      action: .update,
      name: "etcd-alarm",
      summary: "CORRUPT: disarm it if the members that stay have the same data",
      reason: "With this alarm, nothing in the cluster can change."
    )
    let alarms: [ObjectChange] = healing.compactMap { step -> ObjectChange? in
      switch step.action {
      case .disarmCorruption: corrupt
      case .free(.disarm): full
      default: nil
      }
    }
    return alarms + (gone + others).flatMap(\.self)
  }
}
