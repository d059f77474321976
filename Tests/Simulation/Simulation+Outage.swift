// SPDX-License-Identifier: Apache-2.0

import PKI
import Spec
import TestSupport

extension Simulation {
  /// Returns a sequence in which a minority of the servers stays without power across operations.
  ///
  /// Safe operations must succeed. The others may be refused, and their edits are taken back.
  package static func outage(seed: UInt64) -> [Step] {
    var generator = SeededGenerator(seed: seed)
    let size = [3, 3, 5].randomElement(using: &generator) ?? 3
    let servers = hosts.prefix(size).shuffled(using: &generator)
    var dead = Array(servers.prefix(.random(in: 1...size / 2, using: &generator)))
    let roles: Set<Role> = [.etcd, .controlPlane, .worker]
    // From 1.32, API servers reach the other members of etcd by a name.
    let minor = seed.isMultiple(of: 2) ? 30 : 32
    var steps = servers.map { Step.roles($0, roles) }
    steps += [.minor(minor), .up] + dead.map(Step.powerOff)
    // The CAs must outlive the outage, because their replacement needs all servers.
    var daysLeft: Int = 1000
    func pass(_ days: Int) -> Step {
      let step: Step = .pass(days: min(days, daysLeft))
      daysLeft = max(0, daysLeft - days)
      return step
    }
    for _ in 0..<5 {
      let number = Int.random(in: 1...3, using: &generator)
      let living = servers.last { !dead.contains($0) } ?? ""
      switch Int.random(in: 0..<9, using: &generator) {
      case 0: steps += [pass(130 * number), .succeeds(.renew)]
      case 1: steps += [pass(250), .run(.renew, killedAfter: number), .succeeds(.renew)]
      case 2: steps += [.edit(.chart(revision: number)), .edit(.taints([living]))]
      case 3: steps += [.edit(.files(revision: number)), .upKilled(after: number)]
      case 4 where size == 3: steps.append(.roles("d", number == 1 ? [] : [.worker]))
      case 4, 5: steps += [.edit(.metrics(true)), .up, .edit(.metrics(false))]
      case 6: steps += [.minor(minor + 1), .up, .minor(minor)]
      case 7:
        let commands: [Command] = [.replaceAuthority(.etcd), .replaceSecretsKey, .replaceTokenKey]
        steps.append(.run(commands[number - 1], killedAfter: nil))
      default:
        steps += [.powerOn(dead[0]), .succeeds(.up), .powerOff(living)]
        dead[0] = living
      }
      steps.append(.succeeds(.up))
    }
    let end: [[Step]] = [
      dead.map(Step.powerOn), dead.map(Step.replace), dead.map { .roles($0, []) },
    ]
    return steps + (end.randomElement(using: &generator) ?? []) + [.succeeds(.up)]
  }
}

extension SequenceRunner {
  /// Runs a command that no fault excuses.
  mutating func require(_ command: Command, as step: Step) async {
    let outcome =
      switch command {
      case .renew: await renew(World.Faults(), as: step)
      case .recover: await recover(World.Faults(), as: step)
      default: await up(step, World.Faults(), command)
      }
    if case .failed(let error, _) = outcome { violate(.worksAroundOutage, error) }
  }
}
