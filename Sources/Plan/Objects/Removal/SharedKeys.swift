// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Platform
import Resources
import Spec
import Values

/// The keys that all workers shared until December 2026: those of kube-proxy, flannel and kube-router.
///
/// They lose their rights after the stage `workers`, in the first run that leaves nobody using them.
struct SharedKeys: Sendable {
  /// Whether Kubewright has issued the one of kube-proxy, whose rights are built into Kubernetes.
  var wereIssued: Bool = false
  /// The nodes that may still use them after this run; nil if the API has not listed its nodes.
  var users: [String]? = []

  private static let proxyBinding: String = "system:node-proxier"

  /// Whether a change takes the rights from one of these keys.
  static func revokes(_ change: ObjectChange) -> Bool {
    let names: [String] = [proxyBinding] + WorkerRights.daemons.map { "kubewright:\($0)" }
    return names.contains { change.name == "clusterrolebinding/\($0)" }
  }

  /// Adds the revocations to `removals`; or takes them out, and returns a warning.
  func adjust(_ removals: inout [ObjectRemoval], _ api: KubernetesAPI) async throws -> [String] {
    if wereIssued, let removal = try await proxyRevocation(api) { removals.append(removal) }
    guard users != [], removals.contains(where: { Self.revokes($0.change) }) else { return [] }
    removals.removeAll { Self.revokes($0.change) }
    let user: String = TerminalText.escape(users?.first ?? "a node")
    return [
      "the keys that all workers once shared keep their rights, because \(user) may still use "
        + "them; `kubewright up` revokes them once it reaches every node, so add nodes outside "
        + "the spec to it, or remove them with `kubectl delete node`"
    ]
  }

  private func proxyRevocation(_ api: KubernetesAPI) async throws -> ObjectRemoval? {
    let path: String = KubernetesAPI.bindingPath(Self.proxyBinding)
    guard let others = try await api.subjects(at: path, without: "system:kube-proxy") else {
      return nil
    }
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
    return ObjectRemoval(path: path, change: change, patch: patch)
  }
}

extension SharedKeys {
  init(_ survey: Survey, _ state: StateFolder) {
    let proxy = ResourceID(kind: Unit.kind, name: "\(KubeProxy.name).service")
    // A kube-proxy that leaves gets no new key, and runs until after the removal of objects.
    let losesProxy: Bool = survey.cluster.network.proxyMode == .none
    let users: [String]? = survey.running?.nodes?.map(\.name).filter { (node: String) -> Bool in
      guard let installed = survey.manifests[node] else { return true }
      return losesProxy && installed.contains { $0.id == proxy }
    }
    self.init(wereIssued: Self.areIn(state), users: users)
  }

  private static func areIn(_ state: StateFolder) -> Bool {
    PathKind(at: "\(state.pki)/certs/kube-proxy.crt") != nil
  }

  /// Stops earlier programs, whose runs and timers would install the revoked keys again.
  static func retire(in state: StateFolder) throws {
    guard areIn(state), try state.read().usesNodeKeys == nil else { return }
    try state.update { $0.usesNodeKeys = true }
  }
}

extension ObjectPlanner {
  /// Returns the bindings without which a renewal would give services a key that has no rights.
  func missingRights() async throws -> [ObjectChange] {
    let all: [ClusterObject] = WorkerRights.bindings(cluster)
    let missing: [ClusterObject]? = try await unlessDown {
      try await clients.withAnyAPI { api -> [ClusterObject] in
        var found: [ClusterObject] = []
        for binding in all where try await api.get(binding.path) == nil { found.append(binding) }
        return found
      }
    }
    return (missing ?? all).map { ObjectChange.creation(APIObject($0.content, reason: $0.reason)) }
  }
}
