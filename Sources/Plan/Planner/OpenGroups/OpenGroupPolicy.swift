// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// Decides which machines join open groups, and which members leave.
///
/// Callers add what they find about the machines that the policy selects, and then request the plan.
package struct OpenGroupPolicy: Sendable {
  /// The result of an SSH login at the announced address with the announced host key.
  package enum Response: Sendable, Equatable {
    case confirmed(isInstalled: Bool)
    case failed(String)
    /// Nothing answers at the address.
    case silent(String)
  }

  /// The result of an SSH login at a member's recorded address.
  package enum Contact: Sendable {
    case answers, rejectsLogin, silent
    /// A machine with another host key has the address.
    case replaced
  }

  let cluster: ClusterSpec
  let nodes: [String: MemberNode]
  let now: Timestamp
  /// The members that have local volumes, among those that may be removed.
  package var withVolumes: Set<String> = []
  /// The silent members that have a pod of a StatefulSet.
  package var withStatefulPods: Set<String> = []
  /// The results of the logins that were tried, by member.
  package var contacts: [String: Contact] = [:]
  /// The announced machines that were members before.
  package var formerMembers: [JoinAnnouncement] = []
  /// nil if this run leaves broken members alone.
  package var repairs: MemberRepairs?

  /// `cluster` includes the members.
  package init(_ cluster: ClusterSpec, nodes: [String: MemberNode], at now: Timestamp) {
    self.cluster = cluster
    self.nodes = nodes
    self.now = now
  }

  /// Whether the member's original Node still exists.
  ///
  /// A Node that the kubelet registered again after a deletion has no pod subnet, and does not
  /// count.
  func hasOwnNode(_ name: String) -> Bool { nodes[name]?.hasSubnet == true }

  func isSilent(_ member: HostSpec) -> Bool { nodes[member.name]?.isSilent ?? true }

  /// Whether a member that works or joins has repeated its announcement.
  package func isKnown(_ machine: JoinAnnouncement) -> Bool {
    cluster.members.contains {
      machine.isFrom($0) && (!isSilent($0) && hasOwnNode($0.name) || !$0.hasJoined)
    }
  }

  /// Returns why a machine is refused even before an SSH login is tried.
  package func refusal(of machine: JoinAnnouncement) -> String? {
    let address: IPAddress = machine.address
    guard
      cluster.openGroup(machine.group)?.networks.contains(where: { $0.contains(address) }) == true
    else { return "its address is not in join.networks of the group \(machine.group)" }
    let inner: [CIDR] = cluster.network.podCIDRs.all + cluster.network.serviceCIDRs.all
    if address.isLoopback || address.isLinkLocal || inner.contains(where: { $0.contains(address) })
      || [cluster.controlPlane.virtualIP, cluster.controlPlane.endpoint?.address].contains(address)
    {
      return "its address is reserved for pods, services or the API"
    }
    for host in cluster.hosts where !machine.isMachine(of: host) {
      if let id = machine.providerID, host.membership?.providerID == id,
        !conflicts(host, with: machine)
      {
        return "\(host.name) has the same provider ID"
      }
      guard conflicts(host, with: machine) else { continue }
      // A member can move to the address of another member that moves too.
      if host.membership != nil, cluster.members.contains(where: machine.isMachine) { continue }
      guard host.membership != nil, isSilent(host) else {
        return "the host \(host.name) at \(host.nodeIP) has the same name or address"
      }
      // Another machine at its address proves that the member is gone, but one with its name does not.
      if host.nodeIP != address {
        return "it waits until the silent member \(host.name) at \(host.nodeIP) is removed"
      }
    }
    let hosts: Set<String> = Set(cluster.hosts.map(\.name))
    // A Node with both the same name and the same address is no conflict: it is this machine's
    // Node, for example after a restore without the state directory.
    let other: String? = nodes.filter {
      !hosts.contains($0.key) && ($0.key == machine.name) != ($0.value.address == address)
    }.keys.min()
    return other.map { "the node \(TerminalText.escape($0)) has the same name or address" }
  }

  private func conflicts(_ host: HostSpec, with machine: JoinAnnouncement) -> Bool {
    host.name == machine.name || host.nodeIPs.all.contains(machine.address)
      || host.ssh?.address == machine.address.description
  }

  /// Returns the machines that join and the members that are removed.
  ///
  /// `answers` has the SSH login results of the machines without a `refusal`, oldest announcement
  /// first. `notes` are those of earlier runs.
  package func plan(
    answers: [(machine: JoinAnnouncement, answer: Response)],
    after notes: [MachineNote] = []
  ) -> OpenGroupPlan {
    var plan: OpenGroupPlan = OpenGroupPlan()
    // Members that have moved go first, so that nothing takes them for gone.
    let own: [(machine: JoinAnnouncement, answer: Response)] = answers.filter {
      cluster.members.contains(where: $0.machine.isMachine)
    }
    let new: [(machine: JoinAnnouncement, answer: Response)] = answers.filter {
      !cluster.members.contains(where: $0.machine.isMachine)
    }
    let running: [JoinAnnouncement] = own.filter { $0.answer == .confirmed(isInstalled: true) }.map(
      \.machine
    )
    // Assume that all of them move, and plan again without those that cannot.
    var moving: [String] = running.map(\.name)
    while true {
      for (machine, answer) in own {
        rejoin(machine, answer, running, moving: moving, after: notes, in: &plan)
      }
      let moved: [String] = moving.filter(plan.joining.map(\.name).contains)
      if moved == moving { break }
      (moving, plan) = (moved, OpenGroupPlan())
    }
    addDepartures(to: &plan)
    for (machine, answer) in new {
      admit(machine, answer, running, after: notes, in: &plan)
    }
    addRepair(to: &plan)
    let interrupted: [HostSpec] = untouched(by: plan).filter { !$0.hasJoined }
    plan.joining = interrupted + plan.joining
    return plan
  }

  /// Returns the members that the plan neither removes nor sets up.
  func untouched(by plan: OpenGroupPlan) -> [HostSpec] {
    let joining: Set<String> = Set(plan.joining.map(\.name))
    return cluster.members.filter { plan.removals[$0.name] == nil && !joining.contains($0.name) }
  }

  /// Sets a member up again if it has lost its node or its kubelet, or has a new address.
  private func rejoin(
    _ machine: JoinAnnouncement,
    _ answer: Response,
    _ running: [JoinAnnouncement],
    moving: [String],
    after notes: [MachineNote],
    in plan: inout OpenGroupPlan
  ) {
    guard let group = cluster.openGroup(machine.group),
      let member = untouched(by: plan).first(where: machine.isMachine)
    else { return }
    if machine.isFrom(member) {
      // After a reboot, the announcement can come before the kubelet's first report.
      guard case .confirmed(let isInstalled) = answer, !isInstalled || !hasOwnNode(member.name)
      else { return }
      return plan.joining.append(machine.host(in: group, phase: .joining))
    }
    let neighbor: HostSpec? = untouched(by: plan).first { other in
      other.nodeIP == machine.address && !moving.contains(other.name)
        && (!isSilent(other) || running.contains { $0.isMachine(of: other) })
    }
    // Clones of one image can have the same name and host key.
    let obstacle: String? =
      if ![.silent, .replaced].contains(contacts[member.name]) {
        "\(member.name) still answers at \(member.nodeIP), with the same host key"
      } else if !running.contains(machine) {
        "it has never been a node, so it waits until \(member.name) at \(member.nodeIP) is removed"
      } else {
        neighbor.map { "it waits until \($0.name) has moved from that address" }
      }
    take(machine, answer, unless: obstacle, sparing: moving, after: notes, in: &plan)
    if running.contains(machine), !moving.contains(member.name), contacts[member.name] == .replaced
    {
      plan.waiting.append(machine.title)
    }
  }

  /// Admits a new machine if its group has a place; members in `announced` are known to run.
  private func admit(
    _ machine: JoinAnnouncement,
    _ answer: Response,
    _ announced: [JoinAnnouncement],
    after notes: [MachineNote],
    in plan: inout OpenGroupPlan
  ) {
    guard let group = cluster.openGroup(machine.group) else { return }
    let present: [HostSpec] = untouched(by: plan).filter { member in
      !conflicts(member, with: machine)
        && (!member.hasJoined || !isSilent(member) || announced.contains { $0.isFrom(member) })
    }
    let taken: Int = (present + plan.joining).count { $0.membership?.group == group.name }
    // A removed member that stays outside would keep its kubelet and keys, and no run would know it.
    let returns: Bool = answer == .confirmed(isInstalled: true) && formerMembers.contains(machine)
    let obstacle: String? =
      taken < group.maximum || returns
      ? nil : "the group \(group.name) is full (join.max is \(group.maximum))"
    take(machine, answer, unless: obstacle, after: notes, in: &plan)
  }

  /// Adds the machine in place of a silent member at its address, or notes why it is refused.
  private func take(
    _ machine: JoinAnnouncement,
    _ answer: Response,
    unless obstacle: String?,
    sparing moving: [String] = [],
    after notes: [MachineNote],
    in plan: inout OpenGroupPlan
  ) {
    guard let group = cluster.openGroup(machine.group) else { return }
    if case .silent(let why) = answer {
      return plan.notes.append(MachineNote(silent: machine, why, after: notes, at: now))
    }
    let replaced: [String] = untouched(by: plan).filter {
      conflicts($0, with: machine) && !machine.isMachine(of: $0) && !moving.contains($0.name)
    }.map(\.name)
    let reason: String
    if case .failed(let why) = answer {
      reason = why
    } else if let holder = replaced.first(where: { withVolumes.contains($0) && nodes[$0] != nil }) {
      reason = "it would replace \(holder), which has local volumes"
    } else if let twin = plan.joining.first(where: {
      conflicts($0, with: machine)
        || machine.providerID != nil && $0.membership?.providerID == machine.providerID
    }) {
      reason = "\(twin.name) at \(twin.nodeIP) has the same name, address or provider ID"
    } else if let obstacle {
      reason = obstacle
    } else {
      for name in replaced { plan.removals[name] = "\(machine.title) has replaced it" }
      plan.notes.removeAll { $0.kind == .held && replaced.contains($0.machine) }
      let keepsNode: Bool = plan.removals[machine.name] == nil && hasOwnNode(machine.name)
      let returns: Bool = answer == .confirmed(isInstalled: true) && !keepsNode
      return plan.joining.append(machine.host(in: group, phase: returns ? .returning : .joining))
    }
    plan.notes.append(MachineNote(.refused, machine.title, reason, at: now))
  }
}
