// SPDX-License-Identifier: Apache-2.0

import PKI
package import Spec

/// Something that happens to a cluster or to its spec.
package enum Step: Sendable, Equatable, CustomStringConvertible {
  // Changes of the spec.
  /// Gives a host these roles; none takes it out of the spec.
  case roles(String, Set<Role>)
  case minor(Int)
  /// The lifetime of new certificates.
  case lifetime(days: Int)
  /// Gives a role to this host alone.
  case handOver(Role, to: String)
  case edit(Edit)

  // Events.
  case powerOff(String)
  case powerOn(String)
  /// A new machine with the same name and address.
  case replace(String)
  /// A host gets another address, in the spec as well.
  case move(String)
  case machine(MachineEvent)
  case fill(String)
  case empty(String)
  case unmount(String)
  case mount(String)
  case pass(days: Int)
  /// These hosts filter incoming traffic, and no others.
  case firewalls([String])
  /// Somebody starts so many pods, of which `budget` may be unavailable.
  case pods(Int, budget: Int?)
  case localVolume(String)
  case sources(SimulatedSources)
  /// Only the spec is left of the operator's machine.
  case loseDirectory

  /// `plan --save`, for the command `upWithPlan`.
  case savePlan

  // Runs of `up`.
  case up
  /// The operator is killed after so many changes of hosts.
  case upKilled(after: Int)
  /// A host loses power in the middle of this change.
  case upWithPowerCut(at: Int)
  /// The connection breaks in the middle of this change.
  case upWithCutConnection(at: Int)
  /// The kubelet of the spec's minor exits at once.
  case upWithBrokenKubelet
  /// Somebody else runs `up` with the same spec and without the state directory.
  case upByStranger
  /// The spec has a mistake for this run, which would break the node on this host.
  case upWith(UnsafeEdit, String)

  /// Runs another command; the operator may be killed after some changes of hosts.
  case run(Command, killedAfter: Int?)
  /// Runs a command that must not fail.
  case succeeds(Command)
  /// A restore on a new machine, where the backup is all that is left.
  case restoreElsewhere(killedAfter: Int?)
  /// `up`, another command or a restore elsewhere does not come to its end.
  indirect case cutOff(Step, Cut)

  /// Whether somebody runs `up`.
  package var runsUp: Bool {
    switch self {
    case .up, .upKilled, .upWithPowerCut, .upWithCutConnection, .upWithBrokenKubelet, .upByStranger,
      .upWith, .run, .succeeds, .restoreElsewhere, .cutOff:
      true
    default: false
    }
  }

  package var description: String {
    switch self {
    case .roles(let host, let roles):
      roles.isEmpty
        ? "remove \(host) from the spec"
        : "\(host): [\(roles.map(\.rawValue).sorted().joined(separator: ", "))]"
    case .minor(let minor): "set the version to 1.\(minor)"
    case .lifetime(let days): "set the lifetime of certificates to \(days) days"
    case .powerOff(let host): "\(host) loses power"
    case .powerOn(let host): "\(host) boots"
    case .replace(let host): "\(host) is replaced by a new machine"
    case .move(let host): "\(host) gets another address"
    case .machine(let event): "\(event)"
    case .fill(let host): "the disk of \(host) is full"
    case .empty(let host): "the disk of \(host) has space again"
    case .unmount(let host): "\(host) boots without the disk of etcd"
    case .mount(let host): "\(host) boots with the disk of etcd"
    case .pass(let days): "\(days) days pass"
    case .handOver(let role, let host): "only \(host) has the role \(role.rawValue)"
    case .edit(let edit): "edit \(edit)"
    case .firewalls(let hosts): "\(hosts) have firewalls"
    case .pods(let count, let budget):
      "\(count) pods start" + (budget.map { ", of which \($0) may be unavailable" } ?? "")
    case .localVolume(let host): "\(host) gets a local volume"
    case .sources(let sources): "the sources \(sources.rawValue)"
    case .loseDirectory: "the state directory is lost"
    case .savePlan: "plan --save"
    case .up: "up"
    case .upKilled(let count): "up, killed after \(count) changes of hosts"
    case .upWithPowerCut(let number): "up, with a power cut during change \(number)"
    case .upWithCutConnection(let number): "up, with a cut connection during change \(number)"
    case .upWithBrokenKubelet: "up, with a kubelet that exits at once"
    case .upByStranger: "up by somebody without the state directory"
    case .upWith(let mistake, let host): "up with \(mistake.rawValue) (\(host))"
    case .run(let command, let limit):
      "\(command)" + (limit.map { ", killed after \($0) changes of hosts" } ?? "")
    case .succeeds(let command): "\(command), which must succeed"
    case .restoreElsewhere(let limit):
      "restore on a new computer"
        + (limit.map { ", killed after \($0) changes of hosts" } ?? "")
    case .cutOff(let step, let cut): "\(step), \(cut)"
    }
  }

  /// Returns a random sequence: a first cluster, then rounds of changes.
  package static func random(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    var steps = beginning(hosts, using: &generator)
    for _ in 0..<Int.random(in: 1...5, using: &generator) {
      steps += round(hosts, using: &generator)
    }
    return steps
  }

  /// Returns a random operation, what leads to it, and what happens after it is cut off.
  static func aroundOperation(
    _ hosts: [String],
    isInUse: Bool,
    using generator: inout some RandomNumberGenerator
  ) -> (before: [Step], operation: Step, after: [Step]) {
    func changes(_ counts: ClosedRange<Int>) -> [Step] {
      (0..<Int.random(in: counts, using: &generator)).map { _ in change(hosts, using: &generator) }
    }
    let commands: [Command] = [
      .replaceAuthority(.cluster), .replaceAuthority(.etcd), .replaceSecretsKey, .replaceTokenKey,
      .restoreBackup, .restoreBackup, .restoreFrom("a", snapshot: false),
      .restoreFrom("a", snapshot: true),
    ]
    let others = commands.map { Step.run($0, killedAfter: nil) }
    let all = others + [.restoreElsewhere(killedAfter: nil)] + others.map { _ in .up }
    let operation = all.randomElement(using: &generator) ?? .up
    var before =
      isInUse ? beginningInUse(hosts, using: &generator) : beginning(hosts, using: &generator)
    before += [.run(.backUp, killedAfter: nil), .run(.saveSnapshots, killedAfter: nil)]
    before += isInUse ? edits(2...6, hosts, using: &generator) : changes(1...3)
    // Only a cluster that matches its spec gets new keys.
    if others.prefix(4).contains(operation) { before.append(.up) }
    let after = changes(0...3)
    if Int.random(in: 0..<4, using: &generator) == 0 { before.append(.sources(.partial)) }
    return (before, operation, after)
  }

  /// Returns the steps that make a first cluster.
  static func beginning(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    var steps: [Step] = []
    let size = [1, 1, 3].randomElement(using: &generator) ?? 1
    for (index, host) in hosts.enumerated() {
      let roles: Set<Role> = index < size ? [.etcd, .controlPlane, .worker] : [.worker]
      if index < size || Bool.random(using: &generator) { steps.append(.roles(host, roles)) }
    }
    return steps + [.minor(.random(in: 30...32, using: &generator)), .up]
  }

  /// Returns edits and events, followed by `up`.
  static func round(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    (0..<Int.random(in: 1...3, using: &generator)).map { _ in change(hosts, using: &generator) }
      + runs(using: &generator)
  }

  static func change(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> Step {
    let host = hosts.randomElement(using: &generator) ?? ""
    let roles: [Set<Role>] = [
      [], [.worker], [.worker], [.etcd, .worker], [.controlPlane, .worker],
      [.etcd, .controlPlane, .worker], [.etcd, .controlPlane, .worker], [.etcd],
    ]
    switch Int.random(in: 0..<22, using: &generator) {
    case 0..<9: return .roles(host, roles.randomElement(using: &generator) ?? [])
    case 9..<11: return .minor(.random(in: 30...33, using: &generator))
    case 11: return .powerOff(host)
    case 12..<14: return .powerOn(host)
    case 14: return .replace(host)
    case 15: return .fill(host)
    case 16: return .empty(host)
    case 17: return .unmount(host)
    case 18: return .mount(host)
    case 19: return .move(host)
    case 20: return .lifetime(days: [30, 180, 730].randomElement(using: &generator) ?? 0)
    default: return .pass(days: .random(in: 100...400, using: &generator))
    }
  }

  /// Returns some commands, during which the sources may fail.
  static func runs(using generator: inout some RandomNumberGenerator) -> [Step] {
    let steps = commands(using: &generator)
    let draw = Int.random(in: 0..<12, using: &generator)
    guard draw < 3 else { return steps }
    return [.sources(draw == 0 ? .down : .partial)] + steps + [.sources(.complete)]
  }

  private static func commands(using generator: inout some RandomNumberGenerator) -> [Step] {
    switch Int.random(in: 0..<21, using: &generator) {
    case 0..<2: return [.upKilled(after: .random(in: 0...8, using: &generator))]
    case 2..<4: return [.upWithPowerCut(at: .random(in: 1...8, using: &generator))]
    case 4: return [.upWithBrokenKubelet]
    case 5: return [.upByStranger]
    case 6..<8:
      let name = AuthorityName.allCases.randomElement(using: &generator)
      let command = name.map(Command.replaceAuthority) ?? .replaceTokenKey
      let limit = Int.random(in: 0...20, using: &generator)
      // Only a cluster that matches its spec gets new keys.
      return [
        .up,
        .run(
          [command, command, .replaceSecretsKey, .replaceSecretsKey, .replaceTokenKey]
            .randomElement(using: &generator) ?? command,
          killedAfter: limit > 12 ? nil : limit
        ),
      ]
    case 8..<10: return [.up, .run(.backUp, killedAfter: nil)]
    case 10: return [.up, .run(.saveSnapshots, killedAfter: nil)]
    case 11..<13: return [restore(using: &generator)]
    case 13: return [restore(using: &generator), .run(.undoRestore, killedAfter: nil)]
    case 14: return [.run(.dryRun(.restoreBackup), killedAfter: nil), restore(using: &generator)]
    case 15..<17:
      let host = Simulation.hosts.randomElement(using: &generator) ?? ""
      return [.upWith(UnsafeEdit.allCases.randomElement(using: &generator) ?? .name, host), .up]
    case 17: return [.upWithCutConnection(at: .random(in: 1...8, using: &generator))]
    case 18:
      let limit = Int.random(in: 0...6, using: &generator)
      return [.run(.reboot, killedAfter: limit > 3 ? nil : limit), .up]
    case 19:
      // The timer may follow a run that did not come to its end.
      let limits = (0..<2).map { _ in Int.random(in: 0...16, using: &generator) }
      return [
        limits[0] > 8 ? .up : .upKilled(after: limits[0]), .pass(days: 250),
        .run(.renew, killedAfter: limits[1] > 8 ? nil : limits[1]),
      ]
    default: return [.up]
    }
  }

  private static func restore(using generator: inout some RandomNumberGenerator) -> Step {
    let limit = Int.random(in: 0...30, using: &generator)
    let killedAfter = limit > 15 ? nil : limit
    let host = Simulation.hosts.prefix(3).randomElement(using: &generator) ?? ""
    return switch Int.random(in: 0..<5, using: &generator) {
    case 0..<2: .run(.restoreBackup, killedAfter: killedAfter)
    case 2: .restoreElsewhere(killedAfter: killedAfter)
    case 3: .run(.restoreFrom(host, snapshot: true), killedAfter: killedAfter)
    default: .run(.restoreFrom(host, snapshot: false), killedAfter: killedAfter)
    }
  }
}
