// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Objects
import Planner
import Values

/// Writes objects to the API, and retries while the API cannot accept them yet.
struct ObjectWriter: Sendable {
  let method: ApplyMethod
  let prerequisites: Prerequisites
  let events: EventSink
  /// How long a webhook may take to start once it has its certificate.
  var webhookTimeout = Duration.zero

  /// How long the API server may need to serve a new kind, and a kubelet to mount a certificate
  /// that a webhook generated for itself.
  static let timeout = Duration.seconds(90)

  /// How long admission caches may take to see a ServiceAccount, class or schema from this run.
  private static let cacheDelay = Duration.seconds(10)

  /// Writes the objects of each batch in parallel.
  ///
  /// Those that the API server refuses then take turns in their order, because one may need another.
  func apply(_ changes: [ObjectComparison.Pending], _ api: KubernetesAPI) async throws {
    let tally = Tally("apply objects", total: changes.count, events)
    for var rest in changes.runs(of: { ApplyOrder.batch(of: $0.object) }) {
      while !rest.isEmpty {
        rest = try await refused(among: rest, api, tally)
        guard let first = rest.first else { break }
        try await applyInTurn(first, api)
        await tally.finish(rest.removeFirst().change.name)
      }
    }
  }

  /// Tries each object once; returns the refused ones, and the Jobs, whose records share one object.
  private func refused(among all: [ObjectComparison.Pending], _ api: KubernetesAPI, _ tally: Tally)
    async throws -> [ObjectComparison.Pending]
  {
    try await all.concurrentMap(limit: KubernetesAPI.requestLimit, weight: \.object.requestWeight) {
      pending -> ObjectComparison.Pending? in
      guard pending.step == .apply, JobRuns.patch(recording: pending.object) == nil else {
        return pending
      }
      guard case .refused = try await write(pending, api) else {
        await tally.finish(pending.change.name)
        return nil
      }
      var later: ObjectComparison.Pending = pending
      later.present = nil
      return later
    }.compactMap(\.self)
  }

  private func applyInTurn(_ pending: ObjectComparison.Pending, _ api: KubernetesAPI) async throws {
    if pending.step == .replace { try await delete(pending.path, pending.change.name, api) }
    if pending.step != .record { try await apply(pending, api) }
    // Record a Job after applying it, so that an interruption runs it twice rather than never.
    if let record = JobRuns.patch(recording: pending.object) {
      _ = try await api.merge(record, into: ApplySet.path)
    }
  }

  /// Deletes the object, and waits for its finalizers.
  func delete(_ path: String, _ title: String, _ api: KubernetesAPI) async throws {
    try await Deletion(of: path, title, api).finish(within: Self.timeout, events)
  }

  func apply(_ pending: ObjectComparison.Pending, _ api: KubernetesAPI) async throws {
    let object = pending.object
    var unread: ObjectComparison.Pending = pending
    unread.present = nil
    let what = "the API server accepts \(object.title)"
    let timeout: Duration = Self.timeout * api.client.timeFactor
    let cacheDelay: Duration = Self.cacheDelay * api.client.timeFactor
    let poll = Poll(until: what, timeout: timeout + webhookTimeout, events)
    while true {
      guard case .refused(let refusal) = try await write(unread, api) else { return }
      let mayBeStale = prerequisites.mayAccept(object, isForbidden: refusal.isForbidden)
      let start = refusal.isNotFound ? .zero : webhookTimeout
      let limit = refusal.mayPass ? timeout + start : mayBeStale ? cacheDelay : .zero
      var failure = object.failure(refusal)
      let why = failure.why ?? failure.what
      guard poll.elapsed < limit, try await poll.again(why, after: .milliseconds(500)) else {
        // The object may be valid, and rejected only because a webhook or an API is down.
        if refusal.mayPass, !refusal.isNotFound {
          failure.kind = .step
          failure.recommend(Applier.continueRemedy)
        }
        throw failure
      }
    }
  }

  /// A new object is looked up once more: a controller may have created it with its namespace, and
  /// it then is not ours to delete.
  private func write(_ pending: ObjectComparison.Pending, _ api: KubernetesAPI) async throws
    -> ApplyResult
  {
    do {
      var present: JSONValue? = pending.present
      if present == nil { present = try await api.get(pending.path) }
      return try await api.apply(
        pending.object,
        at: pending.path,
        present: present,
        by: method,
        warn: { await report($0, about: pending.object) }
      )
    } catch let failure as Failure where failure.isServerError || failure.status == 429 {
      return .refused(ApplyResult.Rejection(failure))
    }
  }

  private func report(_ warnings: [String], about object: APIObject) async {
    guard let message = ServerWarnings(warnings, about: object).message else { return }
    await events(.note("warning: \(message)"))
  }
}
