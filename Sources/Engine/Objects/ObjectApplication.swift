// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Values

/// Applies the objects of a stage in order, and removes those that the spec no longer has.
struct ObjectApplication: Sendable {
  let comparison: ObjectComparison
  let events: EventSink

  /// How long to retry while a webhook's pod starts, or until the API server serves a new kind.
  static let timeout = Duration.seconds(90)

  /// How long admission may need to see a new account, class or schema of the same run.
  private static let cacheDelay = Duration.seconds(10)

  func apply(_ stage: Stage, _ api: KubernetesAPI) async throws {
    for pending in comparison.pending[stage] ?? [] {
      if pending.step == .replace { try await delete(pending, api) }
      if pending.step != .record { try await apply(pending, api) }
      // After an interruption between the two, a Job runs twice rather than never.
      if let record = JobRuns.patch(recording: pending.object) {
        _ = try await api.merge(record, into: ApplySet.path)
      }
      await events(.stepDone(host: "api", step: pending.change.name))
    }
  }

  static func kindsPoll(_ events: @escaping EventSink) -> Poll {
    Poll(until: "the cluster has the kinds of all objects", timeout: timeout, events)
  }

  /// Returns whether to compare again, because a workload may still have to define some kinds.
  /// - Throws: `Failures` for objects that the API server does not accept.
  func awaitsKinds(_ poll: Poll) async throws -> Bool {
    guard let fault = comparison.faults.first else { return false }
    guard comparison.lacksKinds, try await poll.again(fault.what, after: .seconds(2)) else {
      throw Failures(comparison.faults)
    }
    return true
  }

  /// Removes objects, but only those that are in the plan which the user has seen.
  func remove(_ agreed: [ObjectChange], _ api: KubernetesAPI) async throws {
    for removal in comparison.removals
    where agreed.contains(where: {
      $0.name == removal.change.name && $0.action == removal.change.action
    }) {
      if let patch = removal.patch {
        _ = try await api.merge(patch, into: removal.path)
      } else {
        try await api.delete(removal.path)
      }
      await events(.stepDone(host: "api", step: removal.change.name))
    }
  }

  /// Deletes the object, and waits for its finalizers.
  func delete(_ pending: ObjectComparison.Pending, _ api: KubernetesAPI) async throws {
    let object = pending.object
    let poll = Poll(until: "\(object.title) is deleted", timeout: Self.timeout, events)
    try await api.delete(pending.path)
    while let present = try await api.get(pending.path) {
      let finalizers = (present["metadata"]?["finalizers"]?.array ?? []).compactMap(\.string)
      let why = TerminalText.escape("it has the finalizers \(finalizers.joined(separator: ", "))")
      guard try await poll.again(why, after: .milliseconds(500)) else {
        throw object.failure("cannot replace it", why: why)
      }
    }
  }

  func apply(_ pending: ObjectComparison.Pending, _ api: KubernetesAPI) async throws {
    let object = pending.object
    let what = "the API server accepts \(object.title)"
    let poll = Poll(until: what, timeout: Self.timeout, events)
    while true {
      let result: ApplyResult
      do {
        result = try await api.apply(
          object,
          at: pending.path,
          present: try await api.get(pending.path),
          by: comparison.method
        )
      } catch let failure as Failure where failure.isServerError {
        result = .refused(ApplyResult.Refusal(failure))
      }
      guard case .refused(let refusal) = result else { return }
      let mayBeStale = comparison.prerequisites.mayAccept(object, isForbidden: refusal.isForbidden)
      let limit = refusal.mayPass ? Self.timeout : mayBeStale ? Self.cacheDelay : .zero
      guard poll.elapsed < limit, try await poll.again(refusal.message, after: .milliseconds(500))
      else { throw object.failure(refusal) }
    }
  }
}
