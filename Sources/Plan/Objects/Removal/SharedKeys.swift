// SPDX-License-Identifier: Apache-2.0

import Components
import Manifests
package import Planner
import Resources
import Spec
import Values

/// The keys that all workers shared until December 2026: those of kube-proxy, flannel and
/// kube-router.
///
/// They lose their permissions after the stage `workers`, in the first run that leaves them unused.
package struct SharedKeys: Sendable {
  /// Whether Kubewright has issued kube-proxy's key, whose permissions are built into Kubernetes.
  package var wereIssued: Bool = false
  /// The nodes that may still use the shared keys after this run; nil if the API has not listed its
  /// nodes.
  var users: [String]? = []

  private static let proxyBinding: String = "system:node-proxier"
  package static let proxyPath: String = WorkerRBAC.bindingPath(proxyBinding)
  package static let proxyUser: String = "system:kube-proxy"

  /// Whether a change revokes the permissions of one of these keys.
  static func revokes(_ change: ObjectChange) -> Bool {
    let names: [String] = [proxyBinding] + WorkerRBAC.daemons.map { "kubewright:\($0)" }
    return names.contains { change.name == "clusterrolebinding/\($0)" }
  }

  /// Adds the revocations to `removals`, or else removes them from `removals` and returns a
  /// warning.
  ///
  /// `otherSubjects` is nil unless the binding at `proxyPath` has `proxyUser`.
  func adjust(_ removals: inout [ObjectRemoval], otherSubjects: [JSONValue]?) -> [String] {
    if wereIssued, let otherSubjects { removals.append(proxyRevocation(leaving: otherSubjects)) }
    guard users != [], removals.contains(where: { Self.revokes($0.change) }) else { return [] }
    removals.removeAll { Self.revokes($0.change) }
    let user: String = TerminalText.escape(users?.first ?? "a node")
    return [
      "the keys that all workers once shared keep their permissions, because \(user) may still use "
        + "them; `kubewright up` revokes them once it reaches every node, so add nodes outside "
        + "the spec to it, or remove them with `kubectl delete node`, which strands their local "
        + "volumes"
    ]
  }

  private func proxyRevocation(leaving others: [JSONValue]) -> ObjectRemoval {
    var change = ObjectChange(
      action: .update,
      name: APIObject.title(kind: "ClusterRoleBinding", name: Self.proxyBinding, namespace: nil),
      summary: "revoke the key that all workers shared",
      reason: "kube-proxy now authenticates as its node."
    )
    change.identity = change.name
    // Without the annotation, each API server adds the user again when it starts.
    let patch: JSONValue = [
      "metadata": ["annotations": ["rbac.authorization.kubernetes.io/autoupdate": "false"]],
      "subjects": .array(others),
    ]
    return ObjectRemoval(path: Self.proxyPath, change: change, patch: patch)
  }
}

extension SharedKeys {
  package init(_ observedState: ObservedState, wereIssued: Bool) {
    let proxy = ResourceID(kind: Unit.kind, name: "\(KubeProxy.name).service")
    // A kube-proxy that is being removed gets no new key, and runs until after the removal of
    // objects.
    let losesProxy: Bool = observedState.cluster.network.proxyMode == .none
    let users: [String]? = observedState.running?.nodes?.map(\.name).filter {
      (node: String) -> Bool in
      guard let installed = observedState.manifests[node] else { return true }
      return losesProxy && installed.contains { $0.id == proxy }
    }
    self.init(wereIssued: wereIssued, users: users)
  }
}
