// SPDX-License-Identifier: Apache-2.0

import PKI
import Spec
import Values

/// How a sequence ends after all machines work again.
extension SequenceRunner {
  /// Runs `up` until nothing changes, and follows its remedies if it refuses.
  mutating func finish() async {
    var wanted = (roles, minor)
    var last = ""
    for _ in 0..<12 {
      let outcome: SimulatedOperator.Outcome?
      if let interrupted {
        outcome = await restore(interrupted)
      } else if recovery != nil {
        outcome = await recover(World.Faults(), as: .succeeds(.recover))
      } else {
        outcome = await up(.up, World.Faults())
      }
      switch outcome {
      case .failed(let error, let actions):
        result.refusals.append(error)
        // Only a backup brings back data that the majority has lost.
        if await world.etcds.contains(where: { $0.isDestroyed && !$0.isReplaced }) {
          guard owner.backup != nil, interrupted == nil else { return }
          if case .failed(_, let next) = await restore(.again(.restoreBackup)) {
            for case .setRelease(let release) in next {
              _ = await follow(.setRelease(release), &wanted)
            }
          }
          continue
        }
        // Another run may know more, but not forever.
        let isNew = error != last && actions.contains(.runAgain)
        last = error
        guard await follow(actions, &wanted) || isNew else {
          violate(.finishes, error)
          return
        }
      // After `applied`, a second run has found nothing to do.
      case .unchanged, .applied, nil:
        let workers = roles.filter { $0.value.contains(.worker) }
        let closed = await world.closedNodes.filter { workers[$0] != nil }
        if outcome != nil, !closed.isEmpty { violate(.nodesMatchSpec, "\(closed) are cordoned") }
        let left = await world.registered(spec: Set(roles.keys)).filter {
          workers[$0] == nil && !forgotten.contains($0)
        }
        // A kubelet that does not report may serve a cluster that was restored elsewhere, so `up` only
        // reports it. After the reset that it recommends, its node must go.
        let silent = await world.leftBehind.intersection(left)
        if outcome != nil, !silent.isEmpty {
          for host in silent.sorted() {
            await world.reset(host)
            result.script.append("reset|\(host)")
          }
          continue
        }
        if outcome != nil, !left.isEmpty { violate(.nodesMatchSpec, "\(left) are still nodes") }
        if outcome != nil, let command = owner.interrupted {
          let end = await up(.run(command, killedAfter: nil), World.Faults(), command)
          if case .failed(_, let actions) = end, await follow(actions, &wanted) { continue }
          guard end == .applied else {
            violate(.finishes, "\(command): \(end.map { "\($0)" } ?? "")")
            return
          }
          continue
        }
        if wanted == (roles, minor) { return }
        (roles, minor) = wanted
      default: continue
      }
    }
    violate(.finishes, "the remedies do not help")
  }

  /// Does the first thing that an error recommends and that is possible; returns false if none is.
  private mutating func follow(
    _ actions: [Remedy.Action],
    _ wanted: inout ([String: Set<Role>], Int)
  ) async -> Bool {
    for action in actions where await follow(action, &wanted) {
      return true
    }
    return false
  }

  private mutating func follow(
    _ action: Remedy.Action,
    _ wanted: inout ([String: Set<Role>], Int)
  ) async -> Bool {
    switch action {
    // `finish` does these anyway.
    case .runAgain, .repeatRestore: return false
    case .giveEtcdRole(let names):
      for name in names { roles[name, default: []].insert(.etcd) }
    case .keepControlPlaneRole(let names):
      for name in names { roles[name, default: []].insert(.controlPlane) }
    case .restorePreviousRoles:
      roles = applied.isEmpty ? first : applied
    case .setRelease(let release):
      // Without a way back, the user keeps what runs.
      wanted.1 = max(wanted.1, release.minor)
      minor = release.minor
    case .replaceAuthority(let name):
      guard let command = AuthorityName(rawValue: name).map(Command.replaceAuthority) else {
        return false
      }
      await up(.run(command, killedAfter: nil), World.Faults(), command)
    case .returnHosts(let names):
      roles.merge(applied) { $0.union($1) }
      // An interrupted run may have moved the data.
      for name in names { roles[name, default: []].insert(.etcd) }
      wanted.0 = roles
    case .restoreFrom(let host): await restore(.again(.restoreFrom(host, snapshot: false)))
    case .restoreBackup:
      guard owner.backup != nil else { return false }
      await restore(.again(.restoreBackup))
    case .nameSurvivor:
      // The restore says what to do with a host that has lost the role.
      let members = Simulation.hosts.filter { roles[$0]?.contains(.etcd) == true }
      for host in members + Simulation.hosts where await world.marks(on: host) != nil {
        interrupted = .restoreFrom(host, snapshot: false)
        return true
      }
      return false
    case .resetHost(let host), .resetDepartedHost(let host):
      await world.reset(host)
      result.script.append("reset|\(host)")
    }
    return true
  }
}
