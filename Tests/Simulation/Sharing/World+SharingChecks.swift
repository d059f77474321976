// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import Values

/// The invariants of shared state.
extension World {
  /// The version on each server that answers.
  var sharedVersions: [String: Int] {
    (sharing?.servers ?? []).filter(isReachable).reduce(into: [:]) { versions, name in
      versions[name] = hosts[name]?.disk.shared.version
    }
  }

  /// Changes whenever a server loses power; nil while one is off.
  var uptime: Int? { sharedVersions.count == sharing?.servers.count ? sharing?.outages : nil }

  func startSharing(on servers: [String]) { sharing = SimulatedSharing(servers: servers) }

  /// Comes before a host stores a version.
  func checkCommit(of content: Data, as version: Int) {
    // Nobody takes the lock before the first version exists.
    if version > 1 { checkLock(for: "stores version \(version)") }
    // A version that only a server without power has is lost, and its number is used again.
    for (name, found) in sharedVersions
    where found > version || found == version && hosts[name]?.disk.shared.content != content {
      violate(.versionsStay, "\(name) has version \(found), and another host gets \(version)")
    }
  }

  /// Comes before a run changes something.
  func checkLock(for action: @autoclosure () -> String) {
    guard let sharing, let name = SimulatedOperator.current?.name else { return }
    let holders: [String] = sharing.locks.values.map(\.holder)
    if !holders.contains(name) || 2 * holders.count(where: { $0 != name }) > sharing.servers.count {
      violate(.oneRunAtATime, "\(name) \(action()), and the locks are with \(holders.sorted())")
    }
  }

  func checkVersion(of person: SimulatedOperator) {
    let version: Int = person.sharedVersion
    if let last = sharing?.directories.updateValue(version, forKey: person.name), last > version {
      violate(.versionsStay, "\(person.name) goes from version \(last) to \(version)")
    }
  }

  /// Comes at the start of a command; `versions` are those from before its session.
  func checkStart(of person: SimulatedOperator, with own: Int, after versions: [String: Int]) {
    let newest: Int = versions.filter { isReachable($0.key) }.values.max() ?? 0
    if own < newest, !person.hasUnsharedChanges {
      violate(.commandsStartCurrent, "\(person.name) has \(own), not \(newest)")
    }
  }

  /// Comes after a command that has succeeded; `uptime` is that from its start.
  func checkEnd(of person: SimulatedOperator, uptime: Int?) {
    // After a reset, no host takes a version.
    guard uptime != nil, uptime == self.uptime, !sharedVersions.values.contains(0) else { return }
    if person.hasUnsharedChanges { violate(.changesAreShared, person.name) }
  }

  /// Returns whether a message asks for a pull, and is right to do so.
  func checkRequestForPull(in message: String, to person: SimulatedOperator) -> Bool {
    guard sharing != nil, message.contains("state pull") else { return false }
    if !person.hasUnsharedChanges { violate(.noNeedlessPull, "\(person.name): \(message)") }
    return person.hasUnsharedChanges
  }

  /// The listed hosts, the members, and all other machines that have a node.
  var clusterMachines: Set<String> {
    Set(Simulation.hosts + subnets.keys.compactMap { pool?.heartbeats[$0]?.machine })
      .union(pool?.joined ?? [])
  }

  /// Comes after a reset of all hosts, whose result only the directory of `person` has.
  func checkReset(of machines: Set<String>, by person: SimulatedOperator) {
    if let record = try? person.state.read() { sharing?.newest?.record = record }
    pool?.joined = []
    for name in machines.sorted() where isReachable(name) && hosts[name]?.runs("kubelet") == true {
      violate(.resetsLeaveNoNode, name)
    }
  }
}
