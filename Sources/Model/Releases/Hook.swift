// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

/// An object that is created before or after an installation, an upgrade or a removal.
///
/// Source: helm/helm, pkg/action/hooks.go.
package struct Hook: Sendable {
  package let object: APIObject
  /// `pre-install`.
  package let event: String

  /// The annotation that records the event, chart and values for which a hook was created.
  private static let runKey = "kubewright/hook-run"

  /// Returns the hooks for `event` among `objects`, by weight and then by name.
  static func all(for event: String, in objects: [APIObject], digest: Digest) -> [Hook] {
    func rank(_ hook: (offset: Int, element: APIObject)) -> (Int, String, Int) {
      let weight = hook.element.words(of: "helm.sh/hook-weight").first.flatMap { Int($0) }
      return (weight ?? 0, hook.element.name, hook.offset)
    }
    return ApplyOrder.sorted(objects.filter { $0.hookEvents.contains(event) }).enumerated()
      .sorted { rank($0) < rank($1) }
      .map { Hook(object: $0.element.annotated([runKey: "\(event) \(digest)"]), event: event) }
  }

  /// Whether the hook runs until it succeeds or fails; other hooks only have to exist.
  package var runs: Bool { ["Job.batch", "Pod"].contains(object.groupKind.description) }

  /// The object to create, without its TTL: Kubernetes must not delete a Job before its result is
  /// known.
  package var withoutLifetime: APIObject {
    guard lifetime != nil else { return object }
    var held: APIObject = object
    held.content = object.content.merging(["spec": ["ttlSecondsAfterFinished": .null]])
    return held
  }

  /// The merge patch that restores the TTL that `withoutLifetime` removed; nil if there is none.
  package var lifetime: JSONValue? {
    guard runs, let seconds = object.content["spec"]?["ttlSecondsAfterFinished"] else { return nil }
    return ["spec": ["ttlSecondsAfterFinished": seconds]]
  }

  /// Whether an interrupted run started `live`, and the hook has succeeded or may still succeed.
  package func isContinued(by live: JSONValue) -> Bool {
    if case .failed = Progress(live) { return false }
    let found = ObjectView(live)
    return !found.isTerminating
      && found.annotation(Self.runKey) == object.view.annotation(Self.runKey)
  }

  /// The state of a Job or a Pod.
  package enum Progress: Sendable, Equatable {
    case running
    case succeeded
    case failed(String)

    package init(_ live: JSONValue) {
      let pod = PodView(live)
      let reached: [ObjectCondition] = WorkloadView(live).conditions.filter(\.isTrue)
      let failure: ObjectCondition? = reached.first { $0.type == "Failed" }
      if pod.phase == .failed || failure != nil {
        self = .failed(TerminalText.escape(failure?.message ?? pod.message ?? "a container failed"))
      } else {
        let isComplete: Bool = reached.contains { $0.type == "Complete" }
        self = pod.phase == .succeeded || isComplete ? .succeeded : .running
      }
    }
  }
}
