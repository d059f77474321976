// SPDX-License-Identifier: Apache-2.0

import Engine
import Facts
import Operations
import Resources
import Spec
import Values

/// Something that makes a name or an address lead to another machine, or shows what follows.
package enum MachineEvent: Sendable, Equatable {
  /// A worker is destroyed, and a new host of the spec gets its address.
  case succeed(String, by: String)
  /// The second machine gets a copy of the first one's disk.
  case clone(String, onto: String)
  /// The machine belongs to another cluster with the same name.
  case disown(String)
  /// The hosts and the record come from a version without machine identities.
  case forgetIdentities
  /// `reset --host`, with a spec in which that host has the address of this machine.
  case reset(String, at: String)
  /// `up`, with a spec in which this host has another name.
  case rename(String, to: String)
  /// The command must fail, and leave all machines as they are.
  case refuses(Command)
  /// Logs the name on each machine whose ID is on record, and the nodes.
  case look
}

extension SequenceRunner {
  mutating func take(_ event: MachineEvent) async {
    last = nil
    guard var cluster else { return }
    switch event {
    case .succeed(let previous, let next):
      await world.replace(previous)
      await world.setPower(of: previous, on: false)
      await world.move(next, to: numbers[previous] ?? 0)
      numbers[next] = numbers[previous]
      roles[previous] = nil
    case .clone(let original, let copy):
      let disk: SimulatedHost.Disk = await world.hosts[original]?.disk ?? SimulatedHost.Disk()
      await world.changeDisk(of: copy) { $0 = disk }
    case .disown(let host): await world.changeDisk(of: host) { $0.authority = Digest(of: "other") }
    case .forgetIdentities:
      for host in Simulation.hosts { await world.changeDisk(of: host) { $0.identity = nil } }
      try? owner.state.record(knownHosts: cluster.hosts.compactMap(KnownHost.init))
    case .reset(let host, let machine):
      cluster.rename(machine, to: host)
      let outcome = await owner.attempt(.up, cluster, text(of: cluster)) { [world] session in
        _ = try await ResetOperation(session, hosts: [host]) { await world.agree(to: $0) }.run()
        return .applied
      }
      result.log.append("\(outcome)")
    case .rename(let host, let name):
      cluster.rename(host, to: name)
      // The plan has the new name, and the world reports the machine's, so any write is expected.
      let outcome = await owner.attempt(.replaceTokenKey, cluster, text(of: cluster)) { session in
        let approval = Approval { _ in true }
        _ = try await ApplyOperation(
          session,
          timeout: .seconds(60),
          verifies: false,
          approval: approval
        ).run()
        return .applied
      }
      result.log.append("\(outcome)")
    case .refuses(let command):
      let before: World.State = await world.state
      let outcome: SimulatedOperator.Outcome = await run(command, cluster)
      result.log.append("\(outcome)")
      if case .failed = outcome, await world.state == before { return }
      violate(.machinesRecognized, "\(command)")
    case .look: await look(at: cluster)
    }
  }

  private mutating func look(at cluster: ClusterSpec) async {
    let recorded: [String] = ((try? owner.state.knownHosts()) ?? []).compactMap(\.machine)
    let names: [String] = await world.hosts.values.compactMap(\.facts.identity)
      .filter { recorded.contains($0.id) }.map(\.host).sorted()
    let nodes: [String] = await world.registered(spec: Set(roles.keys))
    result.log.append("machines \(names.joined()), nodes \(nodes.joined())")
  }
}

extension ClusterSpec {
  fileprivate mutating func rename(_ host: String, to name: String) {
    for index in hosts.indices where hosts[index].name == host { hosts[index].name = name }
  }
}

extension World {
  fileprivate func changeDisk(
    of name: String,
    _ change: @Sendable (inout SimulatedHost.Disk) -> Void
  ) {
    guard var host = hosts[name] else { return }
    change(&host.disk)
    hosts[name] = host
  }

  /// Runs the statement of `HostGuard.identifying`.
  func identify(_ name: String, by statement: String) throws {
    try CrashInjector.pass()
    let words: [String] = statement.split(separator: " ").map(String.init)
    hosts[name]?.disk.identity = MachineIdentity(id: words[1], host: words[2])
  }
}

extension String {
  /// The script inside all guards, which tests with real shells cover.
  var unguarded: String {
    let lines: [Substring] = utf8.split(separator: 10, omittingEmptySubsequences: false)
      .map(Substring.init)
    guard let start = lines.lastIndex(of: HostGuard.opening.dropFirst().dropLast()) else {
      return self
    }
    let end: Substring = HostGuard.closing.dropFirst().dropLast()
    return lines[(start + 1)...].prefix { $0 != end }.joined(separator: "\n")
  }
}
