// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import PKI
import Planner
import Platform
import Resources
import Spec
import TestSupport
import Transport
import Values

extension Simulation {
  /// Returns a sequence in which a cluster with a past loses its state directory.
  package static func lostDirectory(seed: UInt64) -> [Step] {
    var generator = SeededGenerator(seed: seed)
    func oneOf(_ choices: [Step]...) -> [Step] { choices.randomElement(using: &generator) ?? [] }
    func run(_ command: Command) -> Step { .run(command, killedAfter: nil) }
    let all: Set<Role> = [.etcd, .controlPlane, .worker]
    let isSingle = seed.isMultiple(of: 3)
    // The order of joining gives the nodes other subnets than a new cluster would.
    var steps: [Step] = [.roles("c", all), .roles("e", [.worker])]
    steps += oneOf([], [.up], [.minor(32), .up])
    steps += isSingle ? [] : [.roles("a", all)] + oneOf([.roles("b", all)], [.roles("b", [.etcd])])
    steps += oneOf([], [.edit(.chart(revision: 1))], [.firewalls(["c", "e"])]) + [.up]
    for _ in 0..<2 {
      steps += oneOf(
        [run(.replaceSecretsKey)],
        [run(.replaceTokenKey)],
        [run(.replaceAuthority(.cluster))],
        [run(.restoreFrom("c", snapshot: false))],
        [.pods(2, budget: 1), .localVolume("e")]
      )
    }
    steps += oneOf([], [], [.pass(days: 400)], [.pass(days: 1200)])
    steps += oneOf([], [.powerOff("e")], isSingle ? [] : [.powerOff("a")])
    steps += [
      .loseDirectory, .up, .run(.recover, killedAfter: .random(in: 0...30, using: &generator)),
    ]
    return steps + oneOf([], [.up], [run(.renew)], [.loseDirectory]) + [.succeeds(.recover)]
  }
}

extension SequenceRunner {
  mutating func loseDirectory() async {
    lostAuthorities.formUnion(owner.credentials.present.authorities.values.flatMap(\.all))
    strangers += 1
    owner = SimulatedOperator(
      world: world,
      directory: "\(directory)/heir-\(strangers)",
      clock: clock
    )
    last = nil
  }

  /// nil unless the directory was lost, and the recovery has yet to end.
  var recovery: RecoveryPhase? {
    (try? owner.state.read().recovery)
      ?? (lostAuthorities.isEmpty || owner.state.hasAuthorities ? nil : .lockedOut)
  }

  @discardableResult
  mutating func recover(_ faults: World.Faults, as step: Step) async -> SimulatedOperator.Outcome? {
    guard recovery != nil else { return nil }
    let outcome = await up(step, faults, .recover)
    guard outcome == .applied else { return outcome }
    for host in await world.hosts.values where host.isUp && roles[host.name] != nil {
      for (name, service) in host.services
      where !lostAuthorities.isDisjoint(with: service.trusted.signers) {
        violate(.lostAuthoritiesEnd, "\(name) on \(host.name)")
      }
    }
    return outcome
  }
}

extension SimulatedHost {
  /// Answers a call of `print_files`.
  func printFiles(_ paths: some Sequence<String>) -> ScriptResult {
    let lines = paths.compactMap { path -> String? in
      guard case .file(let found)? = file(path)?.resource else { return nil }
      return "\(path) \(Data(found.bytes).base64EncodedString())\n"
    }
    return ScriptResult(exitCode: 0, standardOutput: lines.joined(), standardError: "")
  }
}

extension SimulatedCredentials.State {
  func usableLeaves(at hour: Int) -> [LeafName: Credential] {
    borrowed.filter { _, credential in
      let leaf = SimulatedCertificates(credential.certificate)
      // Like `PKIStore`, it takes only those of a CA that the control planes had.
      return leaf.expiry > hour && !authorities.values.contains { leaf.signers == [$0.present] }
        && leaf.signers.allSatisfy(lost.values.joined().contains)
    }
  }
}

extension SimulatedCredentials {
  func takeOver(_ found: RecoveredKeys) throws {
    let numbers = found.tokenKey.revealText().split { !$0.isNumber }.compactMap { Int($0) }
    try change { state in
      state.identity = numbers[0]
      state.tokens = Authority(present: numbers[1])
      state.keys = found.encryptionKeys.reversed().compactMap { Int($0.name.dropFirst(3)) }
      state.borrowed.merge(found.leaves) { $1 }
      for (name, texts) in found.authorities {
        let all = texts.map { SimulatedCertificates($0) }
        state.lost[name] = Set(state.lost[name, default: []] + all.flatMap(\.signers)).sorted()
        for authority in all { state.ends[authority.signers[0]] = authority.expiry }
      }
    }
    for path in [directory, directory + "/authorities"] { mkdir(path, 0o700) }
  }

  func removeBorrowedLeaves() throws { try change { $0.borrowed = [:] } }
  func distrustLostAuthorities() throws { try change { $0.lost = [:] } }
}
