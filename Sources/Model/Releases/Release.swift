// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Spec
package import Values

/// A rendered chart: its objects, and the hooks that are due.
package struct Release: Sendable {
  package enum Operation: String, Sendable, CaseIterable {
    case install
    case upgrade
  }

  package enum State: Sendable, Equatable {
    /// The chart is new, the chart or its values have changed, or its last run did not finish.
    case due(Operation)
    case completed(Operation)

    package var operation: Operation {
      switch self {
      case .due(let operation), .completed(let operation): operation
      }
    }
  }

  package let spec: ChartSpec
  package let state: State
  let digest: Digest
  /// Whether the chart was rendered without access to the cluster, and so must not be applied.
  package var isForecast = false
  package var warnings: [String] = []
  /// Whether the release is the pod network of a preset.
  package var isPodNetwork: Bool = false
  /// The workload that the preset's operator updates after this release; nil if no run waits for
  /// it.
  package var agent: OperatorDaemonSet?
  /// The namespaces among its templates.
  var namespaces: [APIObject]
  /// The objects of `crds/`, which hooks and templates may need.
  package var definitions: [APIObject]
  package let hooksBefore: [Hook]
  /// The objects of all other templates, in the order in which they are applied.
  package let objects: [APIObject]
  package let hooksAfter: [Hook]
  /// The hooks of installations and upgrades, due or not.
  private let hooks: [APIObject]
  /// The release's delete hooks.
  package let deleteHooks: [APIObject]

  /// `rendered` has the objects of `crds/` and of the templates, with their namespaces.
  package init(_ spec: ChartSpec, state: State, digest: Digest, rendered: [APIObject]) {
    self.spec = spec
    self.state = state
    self.digest = digest
    let all = rendered.filter { !$0.isUnusedHook }.map {
      $0.owned(by: spec.name, in: spec.namespace).withPodSecurity(of: [spec])
        .ignoring(spec.ignoredFields ?? [])
    }
    for entry in spec.ignoredFields ?? [] where !all.contains(where: entry.matches) {
      let object: String = [entry.kind, entry.name].compactMap(\.self).joined(separator: " ")
      warnings.append("the chart \(spec.name) has no \(object): correct its ignoreFields")
    }
    let deletion = DeleteHooks.Event.allCases.map(\.rawValue)
    deleteHooks = rendered.filter { !$0.hookEvents.isDisjoint(with: deletion) }.map {
      $0.owned(by: spec.name, in: spec.namespace)
    }
    // Helm 2 had a hook for CRDs, which some charts still use.
    let ordinary = all.filter { $0.hookEvents.isSubset(of: ["crd-install"]) }
    let hooks = all.filter { !$0.hookEvents.isSubset(of: ["crd-install"]) }
    self.hooks = hooks
    namespaces = ordinary.filter(\.isNamespace)
    definitions = ordinary.filter { !$0.isNamespace && !$0.isFromTemplate }
    objects = ApplyOrder.sorted(ordinary.filter { !$0.isNamespace && $0.isFromTemplate })
    func due(_ time: String) -> [Hook] {
      guard case .due(let operation) = state else { return [] }
      return Hook.all(for: "\(time)-\(operation.rawValue)", in: hooks, digest: digest)
    }
    hooksBefore = due("pre")
    hooksAfter = due("post")
  }

  package var isDue: Bool { state == .due(state.operation) }

  /// Whether field manager names determine which changes to its objects count as drift.
  package var guessesOperators: Bool { !isDue && spec.ignoredFields == nil }

  /// The objects that must be running before its hooks and the next chart; the rest are awaited
  /// last.
  ///
  /// For a pod network, these are the host network pods. The other pods may need a later chart,
  /// such as the cloud controller that removes the taint of new nodes.
  package var awaitedFirst: [APIObject] {
    guard isPodNetwork else { return objects }
    return objects.filter { WorkloadView($0.content).template.usesHostNetwork }
  }

  /// All objects that the release ever creates.
  package var everything: [APIObject] {
    [namespaces, definitions, objects, hooks, deleteHooks.filter(\.isUnusedHook)].flatMap(\.self)
  }
}

extension ChartSpec.IgnoredFields {
  fileprivate func matches(_ object: APIObject) -> Bool {
    kind == object.kind && (name == nil || name == object.name)
  }
}

extension APIObject {
  fileprivate func ignoring(_ entries: [ChartSpec.IgnoredFields]) -> Self {
    var object: APIObject = self
    object.ignoredFields = entries.filter { $0.matches(self) }.flatMap(\.paths)
    return object
  }

  var isNamespace: Bool { groupKind == GroupKind("Namespace") }

  /// Whether the object comes from `templates/` of a chart, and not from `crds/`.
  fileprivate var isFromTemplate: Bool { text?.file.contains("/templates/") != false }
}
