// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Objects
import Planner
import Releases
import Values

/// Creates the hooks of one event in their order, and waits for each Job and Pod among them.
struct HookRun: Sendable {
  let writer: ObjectWriter
  let timeout: Duration
  let api: KubernetesAPI

  /// Runs the hooks; a failed hook is not deleted, so that the user can read its log.
  func run(_ hooks: [Hook]) async throws {
    var resources = try await api.resources(of: Set(hooks.map(\.object.apiVersion)))
    resources.expect(hooks.map(\.object))
    var temporary: [String] = []
    var lifetimes: [(path: String, patch: JSONValue)] = []
    for hook in hooks {
      let object = hook.withoutLifetime.asMember
      guard let path = resources[object]?.path(name: object.name, namespace: object.namespace)
      else { throw object.unknownKind }
      let pending = ObjectComparison.Pending(object: object, path: path, change: .running(hook))
      let live = hook.runs ? try await api.get(path) : nil
      if live.map(hook.isContinued) != true {
        if live != nil { try await writer.delete(path, object.title, api) }
        try await writer.apply(pending, api)
      }
      if hook.runs { try await awaitEnd(of: hook, at: path) }
      if object.isTemporaryHook {
        temporary.append(path)
      } else if let patch = hook.lifetime {
        lifetimes.append((path, patch))
      }
      await writer.events(.stepDone(host: "api", step: object.title))
    }
    for (path, patch) in lifetimes {
      // A later hook may have deleted it.
      do { _ = try await api.merge(patch, into: path) } catch let failure as Failure
        where failure.status == 404
      {}
    }
    for path in temporary.reversed() { try await api.delete(path) }
  }

  private func awaitEnd(of hook: Hook, at path: String) async throws {
    let what = "the \(hook.event) hook \(hook.object.title)"
    let poll = Poll(until: "\(what) has finished", timeout: timeout, writer.events)
    while let live = try await api.get(path) {
      switch Hook.Progress(live) {
      case .succeeded: return
      case .failed(let why):
        let log = try await log(of: pods(of: live).last)
        throw Failure(
          .step,
          "\(what) failed",
          why: Redactor(hook.object.secrets).redact(
            ([why] + log).joined(separator: "\n")
          ),
          remedy: "fix the cause; the next `kubewright up` runs the hook again"
        )
      case .running:
        let problem = try await pods(of: live).compactMap(PodProblem.init).last
        let reason = problem?.description ?? "it is running"
        guard try await !poll.again(reason) else { continue }
        var failure = poll.failure(reason)
        failure.remedy =
          problem?.isLasting == true
          ? problem?.remedy
          : "run `kubewright up` again, which continues to wait, or raise --timeout"
        for refused in await RejectedPods.all(in: hook.object.namespace ?? "default", api)
        where refused.workload.identity == hook.object.identity {
          failure.why = refused.description(hiding: hook.object.secrets)
          failure.remedy = refused.remedy(among: [])
        }
        throw failure
      }
    }
    throw Failure(
      .step,
      "\(what) was deleted before it had succeeded",
      remedy: "find out what deletes it; the next `kubewright up` runs the hook again"
    )
  }

  /// Returns the pods of a Job, oldest first, or the Pod itself.
  private func pods(of live: JSONValue) async throws -> [PodView] {
    guard live["kind"] == "Job" else { return [PodView(live)] }
    let namespace: String = APIObject(live, reason: "").namespace ?? "default"
    return try await api.pods(in: namespace, labels: WorkloadView(live).podLabels)
      .sorted { $0.created < $1.created }
  }

  private func log(of pod: PodView?) async -> [String] {
    guard let pod else { return [] }
    let path: String = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)"
    let log = try? await api.text("\(path)/log?tailLines=8")
    return (log ?? "").split(separator: "\n").map { "  " + TerminalText.escape(String($0)) }
  }
}
