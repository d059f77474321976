// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Planner
import Spec
import Values

/// Reads the announcements and the nodes, asks machines by SSH, and changes nothing.
struct PoolState: Sendable {
  let postings: [PoolClient.Posting]
  let nodes: [String: PoolNode]
  /// The notes of earlier runs.
  let notes: [PoolNote]
  private(set) var plan: PoolPlan = PoolPlan()

  init(_ session: ClusterSession, _ clients: ClusterClients, connect: PoolOperation.Connect)
    async throws
  {
    let cluster: ClusterSpec = session.cluster
    let client: PoolClient = PoolClient(clients)
    postings = try await client.postings(of: cluster.openGroups)
    nodes = try await client.nodes()
    notes = try await MaintenanceStatus(readFrom: clients).notes
    let now: Timestamp = .now()
    let policy: PoolPolicy = PoolPolicy(cluster, nodes: nodes, at: now)
    let paused: [String] = notes.filter { $0.isPaused(at: now) }.map(\.machine)
    var refused: [PoolNote] = []
    var machines: [Announcement] = []
    for posting in postings where !paused.contains(posting.title) {
      switch posting.content {
      case .failure(let failure):
        refused.append(PoolNote(.refused, posting.title, failure.what, at: now))
      case .success(let machine) where policy.isKnown(machine) || machines.contains(machine):
        continue
      case .success(let machine):
        if let reason = policy.refusal(of: machine) {
          refused.append(PoolNote(.refused, posting.title, reason, at: now))
        } else {
          machines.append(machine)
        }
      }
    }
    let answers: [PoolPolicy.Answer] = try await Self.ask(machines, in: cluster, connect)
    let needsVolumes: Bool = !policy.suspects.isEmpty || !machines.isEmpty
    plan = policy.plan(
      answers: Array(zip(machines, answers)),
      unreachable: try await Self.silent(policy.suspects, connect),
      withVolumes: needsVolumes
        ? try await client.nodesWithVolumes(among: policy.silentMembers) : []
    )
    plan.notes += refused
  }

  /// Returns the names of the hosts that do not answer by SSH.
  static func silent(_ hosts: [HostSpec], _ connect: PoolOperation.Connect) async throws
    -> Set<String>
  {
    try await with(connect(hosts)) { try await $0.silent(among: hosts.map(\.name)) }
  }

  private static func ask(
    _ machines: [Announcement],
    in cluster: ClusterSpec,
    _ connect: PoolOperation.Connect
  ) async throws -> [PoolPolicy.Answer] {
    // Names can repeat, so each login gets its index.
    let logins: [HostSpec] = machines.enumerated().compactMap { index, machine in
      var host: HostSpec? = cluster.openGroup(machine.group).map {
        machine.host(in: $0, phase: .joining)
      }
      host?.name = "\(index)"
      return host
    }
    let outputs: Fleet.Outcomes<String> = try await with(connect(logins)) {
      try await $0.each { try await $0.output(of: JoinScript.confirmation) }
    }
    return machines.enumerated().map { index, machine in
      switch outputs["\(index)"] {
      case .success(let output) where output.prefix { $0 != "\n" } == machine.confirmation:
        return .confirmed(isInstalled: output.split(separator: "\n").count > 1)
      case .failure(let failure):
        return .failed("no SSH login with the announced host key: \(failure.what)")
      case .success, nil: return .failed("the machine at that address has not announced this")
      }
    }
  }

  /// Runs `body`, and closes the connections however `body` ends.
  static func with<Value>(_ fleet: Fleet, _ body: (Fleet) async throws -> Value) async throws
    -> Value
  {
    do {
      let value: Value = try await body(fleet)
      await fleet.close()
      return value
    } catch {
      await fleet.close()
      throw error
    }
  }
}

extension Fleet {
  func silent(among hosts: [String]) async throws -> Set<String> {
    let answers: Outcomes<String> = try await each(of: hosts) { try await $0.output(of: ":\n") }
    return Set(answers.failures().filter(\.value.isSilence).keys)
  }
}
