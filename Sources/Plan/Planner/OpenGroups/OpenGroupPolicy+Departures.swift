// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values

/// Decides what happens to members that are silent or broken.
extension OpenGroupPolicy {
  /// Whether the group's `removeAfter` has passed since `time`, in seconds since 1970.
  private func isOverdue(_ member: HostSpec, since time: Int64?) -> Bool {
    let minutes: Int = cluster.openGroup(member.membership?.group ?? "")?.removeAfter ?? 0
    return time.map { now.seconds - $0 >= Int64(minutes) * 60 } ?? false
  }

  /// The members whose Node is missing or unresponsive.
  package var silentMembers: [String] { cluster.members.filter(isSilent).map(\.name) }

  /// The members that are removed unless they answer by SSH, or have a `hold`.
  package var suspects: [HostSpec] {
    cluster.members.filter { member in
      guard member.hasJoined else { return false }
      guard let node = nodes[member.name] else { return true }
      return node.departure != nil || isOverdue(member, since: node.silentSince?.seconds)
    }
  }

  /// Returns why a silent member stays, although it does not answer.
  ///
  /// Silence may be a network partition. Kubernetes then keeps the node's StatefulSet pods and
  /// volumes from running elsewhere, and a deletion of the Node would end that protection.
  package func hold(of member: HostSpec) -> String? {
    guard let node = nodes[member.name] else { return nil }
    if withVolumes.contains(member.name) { return "it has local volumes" }
    guard node.departure == nil, contacts[member.name] != .replaced,
      node.hasAttachedVolumes || withStatefulPods.contains(member.name)
    else { return nil }
    return
      "it has \(node.hasAttachedVolumes ? "an attached volume" : "a pod of a StatefulSet"), and "
      + "may still run; it is removed when its node is deleted or has the taint "
      + "node.kubernetes.io/out-of-service, or when another machine has its address"
  }

  func addDepartures(to plan: inout OpenGroupPlan) {
    let open: Set<String> = Set(untouched(by: plan).map(\.name))
    for member in suspects where open.contains(member.name) {
      let node: MemberNode? = nodes[member.name]
      if let reason = hold(of: member) {
        plan.notes.append(MachineNote(.held, member.name, reason, at: now))
      } else if node?.departure == .notice {
        plan.removals[member.name] = "it has powered off"
      } else if contacts[member.name] == .replaced {
        plan.removals[member.name] = "another machine has its address"
      } else if contacts[member.name] == .silent {
        plan.removals[member.name] =
          node == nil
          ? "its node was deleted, and it does not answer"
          : node?.departure == nil
            ? "it has been silent for too long" : "its node is out of service"
      }
    }
  }

  private func fault(of member: HostSpec) -> (text: String, since: Int64)? {
    nodes[member.name].flatMap { repairs?.fault(of: member, $0) }
  }

  /// The members that are repaired or removed if they answer by SSH.
  ///
  /// Somebody may be working on a cordoned node, so it is left alone.
  package var brokenMembers: [HostSpec] {
    cluster.members.filter { member in
      guard member.hasJoined, let node = nodes[member.name] else { return false }
      return !node.isCordoned && node.departure == nil && repairs?.mayTry(member, at: now) == true
        && isOverdue(member, since: fault(of: member)?.since)
    }
  }

  /// Sets one broken member up again, or removes it if two such attempts have not helped.
  func addRepair(to plan: inout OpenGroupPlan) {
    let open: [String] = untouched(by: plan).map(\.name)
    for var member in brokenMembers
    where open.contains(member.name) && contacts[member.name] == .answers {
      guard let fault = fault(of: member)?.text else { continue }
      let isReady: Bool = nodes[member.name]?.unreadySince == nil
      if repairs?.isExhausted(for: member, at: now) != true {
        let rebuilds: Bool = !isReady && isException(member)
        member.membership?.phase = rebuilds ? .returning : .joining
        plan.joining.append(member)
      } else if !withVolumes.contains(member.name), isException(member) {
        plan.removals[member.name] = "it stays broken: \(fault)"
      } else {
        continue
      }
      plan.faults[member.name] = fault
      return
    }
  }

  /// Whether the member itself is the likely cause of its fault, so that its pods may be ended.
  ///
  /// At least half of its group must be sound; for an only member, any other node.
  private func isException(_ member: HostSpec) -> Bool {
    let group: [HostSpec] = cluster.members.filter {
      $0.membership?.group == member.membership?.group && !isGone($0)
    }
    guard group.count > 1 else {
      return nodes.contains { $0.key != member.name && $0.value.unreadySince == nil }
    }
    return 2 * group.count { fault(of: $0) != nil } <= group.count
  }

  private func isGone(_ member: HostSpec) -> Bool {
    guard let node = nodes[member.name], node.departure == nil else { return true }
    return isOverdue(member, since: node.silentSince?.seconds) && contacts[member.name] != .answers
  }
}
