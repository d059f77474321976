// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import Values

extension Simulation {
  /// Runs the sequence of a seed without the steps that lab hosts cannot take.
  ///
  /// Lab hosts have one release of Kubernetes and the machine's clock, and all that are off boot
  /// together.
  /// - Returns: what `scripts/simulate-on-lab` repeats: the events, and how each `up` ends.
  package static func labScript(seed: UInt64) async -> [String] {
    var generator = SeededGenerator(seed: seed)
    return await run(labSteps(Step.random(hosts, using: &generator))).script
  }

  private static func labSteps(_ steps: [Step]) -> [Step] {
    var off: Set<String> = []
    return steps.flatMap { step -> [Step] in
      switch step {
      case .minor, .lifetime, .pass, .run, .restoreElsewhere, .move, .upWith, .cutOff: return []
      case .handOver, .edit, .firewalls, .pods, .localVolume, .savePlan, .succeeds: return []
      case .sources, .machine, .loseDirectory: return []
      case .powerOff(let host): return off.insert(host).inserted ? [step] : []
      case .powerOn, .replace:
        let booting = off.sorted().map { Step.powerOn($0) }
        off = []
        if case .replace = step { return booting + [step] }
        return booting
      case .unmount(let host), .mount(let host): return off.contains(host) ? [] : [step]
      case .upWithPowerCut: return off.isEmpty ? [step] : [.up]
      case .upWithBrokenKubelet, .upWithCutConnection: return [.up]
      case .roles, .fill, .empty, .up, .upKilled, .upByStranger: return [step]
      }
    }
  }
}

extension Step {
  /// An event in the form that `scripts/simulate-on-lab` reads; nil if it is none.
  var labEvent: String? {
    switch self {
    case .powerOff(let host): "power_off|\(host)"
    case .powerOn(let host): "power_on|\(host)"
    case .replace(let host): "replace|\(host)"
    case .fill(let host): "fill|\(host)"
    case .empty(let host): "empty|\(host)"
    case .unmount(let host): "unmount|\(host)"
    case .mount(let host): "mount|\(host)"
    default: nil
    }
  }

  /// A run of `up` in the same form, with the roles of all hosts and how it ended.
  func labRun(of cluster: ClusterSpec, _ outcome: SimulatedOperator.Outcome) -> String {
    let run =
      switch self {
      case .upKilled(let count): "up_killed|\(count)"
      case .upWithPowerCut(let number): "up_with_power_cut|\(number)"
      case .upByStranger: "up_by_stranger|"
      default: "up|"
      }
    let roles = cluster.hosts.map { host in
      "\(host.name)=\(host.roles.map(\.rawValue).sorted().joined(separator: ","))"
    }
    return "\(run)|\(roles.joined(separator: " "))|\(outcome.labEnd)"
  }
}

extension SimulatedOperator.Outcome {
  /// `done`, `killed`, or `refused` with the part of the error that says what to do.
  fileprivate var labEnd: String {
    switch self {
    case .applied, .unchanged: return "done|"
    case .killed: return "killed|"
    case .broken(_, let error): return "broken|\(error.prefix { $0 != "\n" })"
    case .failed(_, let actions):
      return "refused|" + (actions.first { $0 != .runAgain }.map { Remedy("\($0)").text } ?? "")
    }
  }
}
