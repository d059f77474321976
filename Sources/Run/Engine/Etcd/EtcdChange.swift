// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
package import Planner
package import Spec
import Values

/// Runs the etcd steps; each reads the member list first, so an interrupted run can continue.
package struct EtcdChange: Sendable {
  private let cluster: ClusterSpec
  private let fleet: Fleet
  private let healthCheck: HealthCheck
  private let state: StateDirectory

  /// `cluster` has the plan's target release.
  package init(cluster: ClusterSpec, fleet: Fleet, healthCheck: HealthCheck, state: StateDirectory)
  {
    self.cluster = cluster
    self.fleet = fleet
    self.healthCheck = healthCheck
    self.state = state
  }

  package func run(_ step: EtcdStep) async throws {
    let name = step.hosts.joined(separator: ", ")
    let url = cluster.hosts.first { $0.name == name }.map(Etcd.peerURL) ?? ""
    switch step.action {
    case .add:
      try await ask(step) { etcd, members in
        guard !members.contains(where: { $0.peerURLs.contains(url) }) else { return }
        try await etcd.add(peerURL: url, asLearner: Etcd.hasLearners(cluster))
      }
      await done("added \(name)")
    case .promote:
      try await promote(name, at: url, step)
      await done("\(name) is a voting member")
    case .remove(let id):
      try await remove(id, step)
    case .retire(let id):
      try await healthCheck.until("the other etcd members have quorum", host: nil) {
        try await remove(id, step)
        return nil
      }
    case .move(let id):
      guard try await !healthy(step.asking).isEmpty else { return }
      try await ask(step) { etcd, members in
        guard members.contains(where: { $0.id == id && !$0.peerURLs.contains(url) }) else { return }
        try await etcd.update(id, peerURL: url)
        await done("\(name) has the address \(url)")
      }
    case .awaitQuorum:
      try await healthCheck.until("etcd has quorum without \(name)", host: nil) {
        let working = try await healthy(step.asking)
        let staying = working.count { !step.hosts.contains($0) }
        // Stopping an unhealthy member does not affect quorum.
        guard staying < working.count, !Quorum(of: step.asking.count).isReached(by: staying)
        else { return nil }
        return "not healthy: "
          + step.asking.filter { !working.contains($0) }.joined(separator: ", ")
      }
    case .checkpoint:
      try await healthCheck.clients.checkpoint(
        name,
        before: Etcd.version(for: cluster),
        healthCheck.events
      )
    case .awaitLeader:
      try await healthCheck.until("etcd on \(name) has a leader", host: name) {
        let status = try await healthCheck.clients.withEtcd(of: name) { try await $0.status() }
        return status.hasLeader ? nil : "it has no leader"
      }
    case .free(.disarm):
      let fault = try await unlessDown { try await room(on: name)?.fault(on: name) }.flatMap(\.self)
      // Disarm the alarm before reporting that etcd is nearly full. Even a little free space keeps
      // the cluster working until the user provides more.
      do { try await free(.disarm, step, EtcdQuota.remedy) } catch let failure as Failure {
        throw fault ?? failure
      }
      if let fault { throw fault }
    case .free(let task):
      try await free(
        task,
        step,
        "the host needs etcdctl, and free space for a copy of the database"
      )
    case .disarmCorruption: try await disarmCorruption(step)
    case .record:
      try state.record(etcd: try state.etcd().after(.serve))
      try await state.share()
    }
  }

  private func disarmCorruption(_ step: EtcdStep) async throws {
    guard let first = step.hosts.first,
      try await healthCheck.clients.withEtcd(of: first, { try await $0.status().isCorrupt })
    else { return }
    let hashes: [String: Digest] = try await fleet.all(of: step.hosts) {
      try await $0.etcdHash()
    }
    guard hashes.values.allSatisfy({ $0 == hashes[first] }) else {
      throw Failure(
        .step,
        "etcd's members have different data, so the CORRUPT alarm stays",
        why: hashes.map { "\($0.key) has \($0.value.short)" }.sorted().joined(separator: ", "),
        remedy: "`kubewright status` says which member to replace"
      )
    }
    try await healthCheck.clients.withEtcd(of: first) { try await $0.disarmCorruption() }
    await done("disarmed the CORRUPT alarm")
  }

  private func free(_ task: EtcdSpace, _ step: EtcdStep, _ remedy: Remedy) async throws {
    let host = step.hosts.joined()
    _ = try await fleet[host]?.run(task.script, or: "cannot \(step.summary)", remedy: remedy)
    await done("\(host): \(step.summary)")
  }

  private func room(on host: String) async throws -> EtcdQuota? {
    try await healthCheck.clients.withEtcd(of: host) { etcd in
      guard let quota = try await etcd.runningQuota() else { return nil }
      return EtcdQuota(size: try await etcd.status().databaseSize, quota: quota)
    }
  }

  private func remove(_ id: String, _ step: EtcdStep) async throws {
    try await ask(step) { etcd, members in
      if members.contains(where: { $0.id == id }) { try await etcd.remove(id) }
    }
    await done("removed \(step.hosts.joined())")
  }

  private func promote(_ host: String, at url: String, _ step: EtcdStep) async throws {
    do {
      try await healthCheck.until("\(host) has all of etcd's data", host: host) {
        try await ask(step) { etcd, members in
          guard let member = members.first(where: { $0.peerURLs.contains(url) }) else {
            return "\(host) is not a member"
          }
          if member.isLearner { try await etcd.promote(member.id) }
          return nil
        }
      }
    } catch var failure as Failure where failure.kind == .deadline {
      let reset = EtcdPlanError.resetMember(host)
      failure.recommend("\(.runAgain), which continues; if \(host) has data from before, \(reset)")
      throw failure
    }
  }

  private func healthy(_ hosts: [String]) async throws -> [String] {
    var found: [String] = []
    for host in hosts {
      do {
        if try await healthCheck.clients.withEtcd(of: host, { try await $0.health() }) {
          found.append(host)
        }
      } catch is Failure {}
    }
    return found
  }

  /// Runs `body` with a healthy member and its member list.
  private func ask<Result: Sendable>(
    _ step: EtcdStep,
    _ body: (EtcdAPI, [EtcdAPI.Member]) async throws -> Result
  ) async throws -> Result {
    try await healthCheck.clients.withAnyEtcd(of: step.asking) { try await body($0, $0.members()) }
  }

  private func done(_ what: String) async {
    await healthCheck.events(.stepDone(host: "etcd", step: what))
  }
}
