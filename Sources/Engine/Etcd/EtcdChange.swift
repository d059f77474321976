// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
package import Planner
import Resources
package import Spec
import Values

/// Adds, promotes and removes members of etcd, one at a time.
///
/// Each step reads the current member list, so an interrupted run can continue.
package struct EtcdChange: Sendable {
  package let cluster: ClusterSpec
  package let members: EtcdMembers
  package let gate: Gate

  package init(cluster: ClusterSpec, members: EtcdMembers, gate: Gate) {
    self.cluster = cluster
    self.members = members
    self.gate = gate
  }

  /// Promotes learners and removes dead members, before any of `hosts` changes.
  package func begin(with hosts: [String], _ events: EventSink) async throws {
    try await move(events)
    try await promote(members.learners.filter { !hosts.contains($0) }, events)
    try await remove(members.leaving.filter { $0.leavesFirst || !leavesLast }, events)
  }

  /// Tells etcd the new addresses of hosts, once it has a majority.
  ///
  /// Members with new addresses cannot find each other, and the leader cannot send them snapshots.
  private func move(_ events: EventSink) async throws {
    let moved = cluster.hosts(with: .etcd).filter { members.moved[$0.name] != nil }
    guard !moved.isEmpty else { return }
    for name in members.present where try await isHealthy(name) {
      let found = try await gate.clients.withEtcd(of: name) { try await $0.members() }
      for host in moved {
        let url = Etcd.peerURL(of: host)
        guard let member = found.first(where: { $0.id == members.moved[host.name] }),
          !member.peerURLs.contains(url)
        else { continue }
        try await gate.clients.withEtcd(of: name) { try await $0.update(member.id, peerURL: url) }
        await events(.stepDone(host: "etcd", step: "\(host.name) has the address \(host.nodeIP)"))
      }
      return
    }
  }

  /// Removes members outside the spec, after all others have joined.
  ///
  /// They may be alive, and the majority may need them until then.
  package func end(_ events: EventSink) async throws {
    try await move(events)
    try await remove(members.leaving.filter { !$0.leavesFirst && leavesLast }, events)
  }

  /// Whether members that may be dead can stay until others have joined.
  ///
  /// Without learners, a new member counts for the majority before it runs.
  private var leavesLast: Bool { Etcd.hasLearners(cluster) }

  private func remove(_ leaving: [EtcdMembers.Removal], _ events: EventSink) async throws {
    for member in leaving {
      try await anyMember { try await leave(member, $0) }
      await events(.stepDone(host: "etcd", step: "removed \(member.name)"))
    }
  }

  /// Removes the members of hosts that lose the role, right before etcd stops there.
  package func retire(_ batch: [HostPlan], _ events: EventSink) async throws {
    for member in members.retiring where batch.contains(where: { $0.stopsEtcd(of: member) }) {
      try await gate.until("the other members of etcd have a majority", host: nil) {
        let others = (cluster.hosts(with: .etcd).map(\.name) + members.present)
          .filter { $0 != member.name }
        try await gate.clients.withAnyEtcd(of: others) { try await leave(member, $0) }
        return nil
      }
      await events(.stepDone(host: "etcd", step: "removed \(member.name)"))
    }
  }

  private func leave(_ member: EtcdMembers.Removal, _ etcd: EtcdAPI) async throws {
    guard try await etcd.members().contains(where: { $0.id == member.id }) else { return }
    try await etcd.remove(member.id)
  }

  /// Adds the members of `batch` that join, and waits until the others have a majority without
  /// those that restart.
  package func prepare(_ batch: [HostPlan], _ events: EventSink) async throws {
    try await move(events)
    try await add(batch, events)
    // Learners do not count for the majority.
    let stopping = batch.filter { plan in
      !members.joining.contains(plan.host) && !members.learners.contains(plan.host)
        && plan.changes.contains {
          $0.id.kind == "unit" && $0.action != .start || $0.id.kind == StaticPod.kind
        }
    }
    try await awaitMajority(without: stopping.map(\.host))
    for plan in stopping {
      try await gate.clients.checkpoint(plan.host, before: Etcd.version(for: cluster), events)
    }
  }

  private func add(_ hosts: [HostPlan], _ events: EventSink) async throws {
    for host in joining(hosts) where !members.unstarted.contains(host.name) {
      let isLearner = Etcd.hasLearners(cluster)
      try await anyMember { etcd in
        let url = Etcd.peerURL(of: host)
        guard try await !etcd.members().contains(where: { $0.peerURLs.contains(url) }) else {
          return
        }
        try await etcd.add(peerURL: url, asLearner: isLearner)
      }
      await events(.stepDone(host: "etcd", step: "added \(host.name)"))
    }
  }

  /// Promotes the learners on `hosts` to voting members, once they have all data.
  package func promote(_ hosts: [String], _ events: EventSink) async throws {
    for host in cluster.hosts(with: .etcd) where hosts.contains(host.name) {
      guard members.joining.contains(host.name) || members.learners.contains(host.name) else {
        continue
      }
      do {
        try await gate.until("\(host.name) has all of etcd's data", host: host.name) {
          try await anyMember { etcd in
            let url = Etcd.peerURL(of: host)
            let found = try await etcd.members().first { $0.peerURLs.contains(url) }
            guard let found else { return "\(host.name) is not a member" }
            if found.isLearner { try await etcd.promote(found.id) }
            return nil
          }
        }
      } catch var failure as Failure where failure.kind == .deadline {
        failure.remedy =
          "run the same command again, which continues; if \(host.name) has data from before, "
          + EtcdMembers.resetMember(host.name)
        throw failure
      }
      await events(.stepDone(host: "etcd", step: "\(host.name) is a voting member"))
    }
  }

  /// Waits until etcd keeps its majority when `hosts` stop.
  ///
  /// With one or two members it cannot, so there is nothing to wait for.
  private func awaitMajority(without hosts: [String]) async throws {
    let members = cluster.hosts(with: .etcd).map(\.name)
      .filter { !self.members.postponed.contains($0) }
    let others = members.filter { !hosts.contains($0) }
    guard members.count > 2, members.contains(where: hosts.contains) else { return }
    let stopping = hosts.joined(separator: ", ")
    try await gate.until("etcd has a majority without \(stopping)", host: nil) {
      var unhealthy: [String] = []
      for host in others where try await !isHealthy(host) { unhealthy.append(host) }
      guard others.count - unhealthy.count < members.count / 2 + 1 else { return nil }
      // Stopping an unhealthy member does not affect the majority.
      for host in hosts where try await isHealthy(host) {
        return "not healthy: \(unhealthy.joined(separator: ", "))"
      }
      return nil
    }
  }

  private func isHealthy(_ host: String) async throws -> Bool {
    do {
      return try await gate.clients.withEtcd(of: host) { try await $0.health() }
    } catch is Failure {
      return false
    }
  }

  private func joining(_ hosts: [HostPlan]) -> [HostSpec] {
    cluster.hosts(with: .etcd).filter { host in
      members.joining.contains(host.name) && hosts.contains { $0.host == host.name }
    }
  }

  private func anyMember<Result: Sendable>(
    _ body: (EtcdAPI) async throws -> Result
  ) async throws -> Result {
    try await gate.clients.withAnyEtcd(of: members.present, body)
  }
}

extension HostPlan {
  /// Whether the changes end `member`, which has the name of its host.
  fileprivate func stopsEtcd(of member: EtcdMembers.Removal) -> Bool {
    host == member.name && changes.contains { $0.action == .remove && $0.id.name == "etcd.service" }
  }
}
