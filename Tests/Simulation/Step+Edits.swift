// SPDX-License-Identifier: Apache-2.0

import Spec

/// Random steps for clusters in use: with pods, objects and files, and with reviewed plans.
extension Step {
  /// Returns the steps that make such a cluster.
  static func beginningInUse(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    let size = [1, 1, 1, 3].randomElement(using: &generator) ?? 1
    var server: Set<Role> = [.etcd, .controlPlane]
    if Bool.random(using: &generator) { server.insert(.worker) }
    var steps = hosts.prefix(.random(in: 3...hosts.count, using: &generator)).enumerated().map {
      Step.roles($1, $0 < size ? server : [.worker])
    }
    steps += settings(hosts, using: &generator).filter { _ in Bool.random(using: &generator) }
    return steps + [.up] + uses(hosts, using: &generator)
  }

  /// Returns several edits at once, followed by a run.
  static func roundInUse(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    let steps = edits(2...6, hosts, using: &generator)
    let host = hosts.randomElement(using: &generator) ?? ""
    let count = Int.random(in: 1...4, using: &generator)
    let reboot = Step.run(.reboot, killedAfter: nil)
    let apply = Step.run(.upWithPlan, killedAfter: nil)
    switch Int.random(in: 0..<14, using: &generator) {
    case 0: return steps + [.up]
    case 1: return steps + [.cutOff(.up, .worker(host, at: count))]
    case 2..<4: return steps + [.up, reboot]
    case 4: return steps + [.cutOff(reboot, .worker(host, at: count))]
    case 5..<7: return steps + [.savePlan, apply]
    case 7..<9:
      let later = settings(hosts, using: &generator).randomElement(using: &generator)
      return steps + [.savePlan, later ?? .up, apply]
    case 9: return steps + [.savePlan, change(hosts, using: &generator), apply]
    case 10: return steps + [.savePlan, .run(.upWithPlan, killedAfter: count), apply]
    case 11: return steps + [.run(.upWithoutDestroying, killedAfter: nil)]
    default: return steps + runs(using: &generator)
    }
  }

  /// Returns edits of the spec, and a few events.
  static func edits(
    _ counts: ClosedRange<Int>,
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    (0..<Int.random(in: counts, using: &generator)).compactMap { _ in
      let host = hosts.randomElement(using: &generator) ?? ""
      return switch Int.random(in: 0..<16, using: &generator) {
      case 0: hosts.dropFirst().randomElement(using: &generator).map { .roles($0, []) }
      case 1: hosts.dropFirst().randomElement(using: &generator).map { .roles($0, [.worker]) }
      case 2: .handOver(.controlPlane, to: host)
      case 3: .minor(.random(in: 31...32, using: &generator))
      case 4: uses(hosts, using: &generator).randomElement(using: &generator)
      case 5..<8: change(hosts, using: &generator)
      default: settings(hosts, using: &generator).randomElement(using: &generator)
      }
    }
  }

  /// Returns a random value for each setting.
  private static func settings(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    func revision() -> Int? { [nil, 1, 2, 3][Int.random(in: 0..<4, using: &generator)] }
    var edits = SimulatedManifest.allCases.map { Edit.manifest($0, revision: revision()) }
    edits += [
      .chart(revision: revision()), .files(revision: revision()), .command(revision: revision()),
      .maxUnavailable(revision().map { $0 + 1 }), .podsStay(revision() == nil),
      .metrics(.random(using: &generator)),
      .taints(hosts.filter { _ in .random(using: &generator) }),
    ]
    return edits.map(Step.edit) + [.firewalls(hosts.filter { _ in .random(using: &generator) })]
  }

  /// Returns what users put into the cluster without Kubewright.
  private static func uses(
    _ hosts: [String],
    using generator: inout some RandomNumberGenerator
  ) -> [Step] {
    let budget = [nil, 0, 1, 1, 2][Int.random(in: 0..<5, using: &generator)]
    return [
      .pods(.random(in: 2...4, using: &generator), budget: budget),
      .localVolume(hosts.randomElement(using: &generator) ?? ""),
    ]
  }
}
