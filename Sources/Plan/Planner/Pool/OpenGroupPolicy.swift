// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// Decides which machines join open groups, and which members leave.
///
/// Callers connect over SSH only to the machines that the policy selects, and then request the plan.
package struct OpenGroupPolicy: Sendable {
  /// The result of an SSH login at the announced address with the announced host key.
  package enum Response: Sendable, Equatable {
    case confirmed(isInstalled: Bool)
    case failed(String)
    /// Nothing answers at the address.
    case silent(String)
  }

  private let cluster: ClusterSpec
  private let nodes: [String: MemberNode]
  private let now: Timestamp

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
  private func hasOwnNode(_ name: String) -> Bool { nodes[name]?.hasSubnet == true }

  private func isSilent(_ member: HostSpec) -> Bool {
    nodes[member.name].map { $0.silentSince != nil } ?? true
  }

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
    for host in cluster.hosts where !machine.isFrom(host) {
      if let id = machine.providerID, host.membership?.providerID == id,
        !conflicts(host, with: machine)
      {
        return "\(host.name) has the same provider ID"
      }
      guard conflicts(host, with: machine) else { continue }
      // A different host key at a member's address, or its key at a different address, proves that
      // the member has left that address.
      let isReplaced: Bool =
        host.membership != nil && isSilent(host)
        && (host.nodeIP == address || host.ssh?.hostKey == machine.hostKey)
      if !isReplaced {
        return "the host \(host.name) at \(host.nodeIP) has the same name or address"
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

  /// The members that are removed unless they answer by SSH.
  package var suspects: [HostSpec] {
    cluster.members.filter { member in
      guard let membership = member.membership, membership.phase == .joined else { return false }
      guard let node = nodes[member.name] else { return true }
      let minutes: Int = cluster.openGroup(membership.group)?.removeAfter ?? 0
      return node.silentSince.map { now.seconds - $0.seconds >= Int64(minutes) * 60 } ?? false
    }
  }

  /// The members whose Node is missing or unresponsive.
  ///
  /// They are checked for local volumes before removal.
  package var silentMembers: [String] { cluster.members.filter(isSilent).map(\.name) }

  /// Returns the machines that join and the members that are removed.
  ///
  /// `answers` has the SSH login results of the machines without a `refusal`, oldest announcement
  /// first. `notes` are those of earlier runs.
  package func plan(
    answers: [(machine: JoinAnnouncement, answer: Response)],
    unreachable: Set<String>,
    withVolumes: Set<String>,
    after notes: [MachineNote] = []
  ) -> OpenGroupPlan {
    var plan: OpenGroupPlan = OpenGroupPlan()
    for member in suspects {
      if let reason = hold(of: member, withVolumes) {
        plan.notes.append(MachineNote(.held, member.name, reason, at: now))
      } else if unreachable.contains(member.name) {
        plan.removals[member.name] =
          nodes[member.name] == nil
          ? "its node was deleted, and it does not answer" : "it has been silent for too long"
      }
    }
    var admitted: [HostSpec] = []
    var again: [HostSpec] = []
    for (machine, answer) in answers {
      guard let group = cluster.openGroup(machine.group) else { continue }
      if cluster.members.contains(where: machine.isFrom) {
        // After a reboot, the announcement can come before the kubelet's first report.
        guard case .confirmed(let isInstalled) = answer, !isInstalled || !hasOwnNode(machine.name)
        else { continue }
        again.append(machine.host(in: group, phase: .joining))
        continue
      }
      if case .silent(let why) = answer {
        plan.notes.append(MachineNote(silent: machine, why, after: notes, at: now))
        continue
      }
      let replaced: [String] = cluster.members.filter { conflicts($0, with: machine) }.map(\.name)
      let staying: [HostSpec] =
        cluster.members.filter { plan.removals[$0.name] == nil && !replaced.contains($0.name) }
        + admitted
      let reason: String
      if case .failed(let why) = answer {
        reason = why
      } else if let holder = replaced.first(where: withVolumes.contains) {
        reason = "it would replace \(holder), which has local volumes"
      } else if let twin = admitted.first(where: {
        conflicts($0, with: machine)
          || machine.providerID != nil && $0.membership?.providerID == machine.providerID
      }) {
        reason = "\(twin.name) at \(twin.nodeIP) has the same name, address or provider ID"
      } else if staying.count(where: { $0.membership?.group == group.name }) >= group.maximum {
        reason = "the group \(group.name) is full (join.max is \(group.maximum))"
      } else {
        for name in replaced { plan.removals[name] = "\(machine.title) has replaced it" }
        let keepsNode: Bool = replaced.isEmpty && hasOwnNode(machine.name)
        let returns: Bool = answer == .confirmed(isInstalled: true) && !keepsNode
        admitted.append(machine.host(in: group, phase: returns ? .returning : .joining))
        continue
      }
      plan.notes.append(MachineNote(.refused, machine.title, reason, at: now))
    }
    plan.joining =
      cluster.members.filter { $0.membership?.phase != .joined && plan.removals[$0.name] == nil }
      + again.filter { plan.removals[$0.name] == nil } + admitted
    return plan
  }

  /// Returns why an unresponsive member is kept until a person deletes its Node.
  package func hold(of member: HostSpec, _ withVolumes: Set<String>) -> String? {
    guard nodes[member.name] != nil else { return nil }
    if withVolumes.contains(member.name) { return "it has local volumes" }
    let group: [HostSpec] = cluster.members.filter {
      $0.membership?.group == member.membership?.group && nodes[$0.name] != nil
    }
    guard 2 * group.count(where: isSilent) > group.count else { return nil }
    return "more than half of its group is silent, which may be a network partition"
  }
}
