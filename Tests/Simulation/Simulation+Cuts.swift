// SPDX-License-Identifier: Apache-2.0

import Findings
import Operations
import Planner
import Synchronization
import Values

/// How a run is cut off; the numbers count from 1.
package enum Cut: Sendable, Equatable, CustomStringConvertible {
  /// The operator is killed before this effect, as `CrashInjector` counts them.
  case kill(before: Int)
  /// A host loses power in the middle of this change of hosts.
  case power(at: Int)
  /// A worker loses power during this change of another host, and stays off.
  case worker(String, at: Int)

  package var description: String {
    switch self {
    case .kill(let number): "killed before effect \(number)"
    case .worker(let host, let number): "while \(host) fails during change \(number)"
    case .power(let number): "with a power cut during change \(number)"
    }
  }
}

extension Simulation {
  /// Cuts `operation` off at each of its steps, and brings each of these sequences to an end.
  ///
  /// The steps in `after` follow the cut. It stops at the first sequence that breaks an invariant.
  /// With `followsTable`, each new list of unfinished work also meets the commands that the table of
  /// admissions names for it, and a replacement of keys must be unfinished or achieve its purpose.
  package static func cutEverywhere(
    _ operation: Step,
    following before: [Step],
    followedBy after: [Step] = [],
    followsTable: Bool = false,
    share: Share = .all,
    seed: UInt64? = nil
  ) async -> Outcome {
    await inScratch { directory in
      var play = SequenceRunner(directory: "\(directory)/0")
      for step in before { await play.take(step) }
      var whole = await play.copy(in: "\(directory)/whole")
      whole.extent = nil
      await whole.take(operation)
      let extent = whole.extent ?? CrashInjector.Extent()
      // For the hosts, a cut connection is a kill before the next effect.
      let cuts =
        (0..<extent.effects).map { Cut.kill(before: $0 + 1) }
        + (0..<extent.hostChanges).map { Cut.power(at: $0 + 1) }
      var outcome = Outcome()
      let purpose: Purpose? =
        followsTable ? await Purpose(of: operation, before: play, after: whole) : nil
      let lastKeys: [Int] = whole.owner.credentials.present.secrets.map(\.count)
      // The same work also counts as new once the state directory has dropped the old keys.
      var seen: [Bool: [[UnfinishedOperation]]] = [:]
      for cut in share.of(cuts) where outcome.findings.isEmpty {
        let steps = [.cutOff(operation, cut)] + after
        var next = await play.copy(in: "\(directory)/cut-\(outcome.count)")
        await next.take(steps[0])
        await next.check(purpose)
        let hasDropped: Bool =
          purpose != nil && next.owner.credentials.present.secrets.map(\.count) == lastKeys
        if followsTable, case let work = await next.unfinishedWork,
          !seen[hasDropped, default: []].contains(work)
        {
          seen[hasDropped, default: []].append(work)
          let answers: [OperationKind.Admission] = await next.followTable(
            during: work,
            of: operation,
            for: purpose
          )
          outcome.followers.refused += answers.count { $0 == .refused }
          outcome.followers.continuing += answers.count { $0 == .continues }
        }
        for step in after { await next.take(step) }
        await outcome.add(await next.end(), of: before + steps, seed: seed)
      }
      return outcome
    }
  }

  /// Kills `up` at each of its steps; returns how the next plans differ from the saved one.
  package static func surprises(resumingAfter before: [Step], share: Share) async -> [String] {
    await inScratch { directory in
      var play = SequenceRunner(directory: "\(directory)/0")
      for step in before { await play.take(step) }
      let (_, extent) = await plans(of: [.up], after: play, in: "\(directory)/whole")
      // Like `plan --save`, this plans twice before anything is written.
      let twice = Array(repeating: Step.cutOff(.up, .kill(before: 1)), count: 2)
      let (drafts, _) = await plans(of: twice, after: play, in: "\(directory)/drafts")
      guard drafts.count == 2 else { return ["there is no plan"] }
      let saved = SavedPlan(drafts[0], again: drafts[1], spec: Digest(of: ""))
      var lines: Set<String> = []
      for effect in share.of(0..<(extent?.effects ?? 0)) {
        let steps = [.cutOff(.up, .kill(before: effect + 1)), Step.up]
        let (shown, _) = await plans(of: steps, after: play, in: "\(directory)/cut-\(effect)")
        lines.formUnion(shown.flatMap { saved.agreement.news(in: $0) })
      }
      return lines.sorted()
    }
  }

  private static func plans(of steps: [Step], after play: SequenceRunner, in directory: String)
    async
    -> ([ClusterPlan], CrashInjector.Extent?)
  {
    var next = await play.copy(in: directory)
    next.extent = nil
    let plans = Mutex<[ClusterPlan]>([])
    @Sendable func save(_ plan: ClusterPlan) {
      plans.withLock { $0.append(plan) }
    }
    await SimulatedOperator.$review.withValue(.init(read: save)) {
      for step in steps { await next.take(step) }
    }
    return (plans.withLock { $0 }, next.extent)
  }
}
