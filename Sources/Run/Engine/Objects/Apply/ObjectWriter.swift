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

  func apply(_ changes: [ObjectComparison.Pending], _ api: KubernetesAPI) async throws {
    for pending in changes {
      if pending.step == .replace { try await delete(pending.path, pending.change.name, api) }
      if pending.step != .record { try await apply(pending, api) }
      // Record a Job after applying it, so that an interruption runs it twice rather than never.
      if let record = JobRuns.patch(recording: pending.object) {
        _ = try await api.merge(record, into: ApplySet.path)
      }
      await events(.stepDone(host: "api", step: pending.change.name))
    }
  }

  /// Deletes the object, and waits for its finalizers.
  func delete(_ path: String, _ title: String, _ api: KubernetesAPI) async throws {
    try await Deletion(of: path, title, api).finish(within: Self.timeout, events)
  }

  func apply(_ pending: ObjectComparison.Pending, _ api: KubernetesAPI) async throws {
    let object = pending.object
    let what = "the API server accepts \(object.title)"
    let timeout: Duration = Self.timeout * api.client.timeFactor
    let cacheDelay: Duration = Self.cacheDelay * api.client.timeFactor
    let poll = Poll(until: what, timeout: timeout + webhookTimeout, events)
    while true {
      let result: ApplyResult
      do {
        result = try await api.apply(
          object,
          at: pending.path,
          present: try await api.get(pending.path),
          by: method,
          warn: { await report($0, about: object) }
        )
      } catch let failure as Failure where failure.isServerError {
        result = .refused(ApplyResult.Rejection(failure))
      }
      guard case .refused(let refusal) = result else { return }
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

  private func report(_ warnings: [String], about object: APIObject) async {
    guard let message = ServerWarnings(warnings, about: object).message else { return }
    await events(.note("warning: \(message)"))
  }
}
