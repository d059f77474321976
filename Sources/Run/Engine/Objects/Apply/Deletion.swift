// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
package import Values

/// The deletion of an API object, which the API server has accepted.
///
/// The object stays until controllers have removed its finalizers.
package struct Deletion: Sendable {
  /// How long a controller that works needs for a simple cleanup.
  static let patience: Duration = .seconds(15)

  private let path: String
  private let title: String
  private let api: KubernetesAPI

  init(of path: String, _ title: String, _ api: KubernetesAPI) async throws {
    try await api.delete(path)
    self.init(at: path, title, api)
  }

  private init(at path: String, _ title: String, _ api: KubernetesAPI) {
    (self.path, self.title, self.api) = (path, title, api)
  }

  init(ofNode name: String, _ api: KubernetesAPI) async throws {
    try await self.init(of: "/api/v1/nodes/\(name)", "node/\(name)", api)
  }

  /// Returns why nodes whose deletion has begun are still there; nothing if the API does not tell.
  package static func unfinished(ofNodes names: [String], _ clients: ClusterClients) async
    -> [Failure]
  {
    guard !names.isEmpty else { return [] }
    let found: [Failure?]? = try? await clients.withAnyAPI { api in
      try await names.concurrentMap(limit: KubernetesAPI.requestLimit) {
        try await Self(at: "/api/v1/nodes/\($0.percentEncoded)", "node/\($0)", api).obstacle()
      }
    }
    return (found ?? []).compactMap(\.self)
  }

  /// Waits until the object is gone.
  /// - Throws: `Failure` if it stays.
  func finish(within timeout: Duration = patience, _ events: @escaping EventSink) async throws {
    if let rest = try await Self.unfinished(of: [self], after: timeout, events).first { throw rest }
  }

  /// Waits until the object is gone; if it stays, warns and returns false.
  ///
  /// This is for runs that must continue, because they lock a host out or start the controller.
  func finishOrWarn(within timeout: Duration = patience, _ events: @escaping EventSink) async throws
    -> Bool
  {
    try await Self.finishOrWarn([self], within: timeout, events)
  }

  @discardableResult
  static func finishOrWarn(
    _ all: [Self],
    within timeout: Duration = patience,
    _ events: @escaping EventSink
  ) async throws -> Bool {
    let rest: [Failure] = try await unfinished(of: all, after: timeout, events)
    for failure in rest { await events(.note("warning: \(failure)")) }
    return rest.isEmpty
  }

  private static func unfinished(
    of all: [Self],
    after timeout: Duration,
    _ events: @escaping EventSink
  ) async throws -> [Failure] {
    let limit: Duration = timeout * (all.first?.api.client.timeFactor ?? 1)
    let poll = Poll(until: "the deleted objects are gone", timeout: limit, events)
    var open: [Self] = all
    while true {
      let rest: [(deletion: Self, failure: Failure)] = try await open.concurrentMap(
        limit: KubernetesAPI.requestLimit
      ) { deletion in
        try await deletion.obstacle().map { (deletion: deletion, failure: $0) }
      }.compactMap(\.self)
      guard let first = rest.first, try await poll.again(first.failure.cause) else {
        return rest.map(\.failure)
      }
      open = rest.map(\.deletion)
    }
  }

  /// Returns why the object is still there; one that is not being deleted is a successor.
  private func obstacle() async throws -> Failure? {
    guard let object = try await api.get(path), ObjectView(object).isTerminating
    else { return nil }
    // A namespace has its finalizers in its spec.
    let finalizers: [String] = ["metadata", "spec"]
      .flatMap { object[$0]?["finalizers"]?.array ?? [] }.compactMap(\.string)
    return Failure(
      .step,
      "\(TerminalText.escape(title)) is still being deleted",
      why: finalizers.isEmpty
        ? "its grace period has not ended"
        : TerminalText.escape("it has the finalizers \(finalizers.joined(separator: ", "))"),
      remedy: "check the controller that cleans it up; if that is gone, remove the finalizers with "
        + "`kubectl edit`"
    )
  }
}
