// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Spec
package import Values

/// Hands objects over to other tools, and detects that a tool has taken them over.
extension ChartSpec.Manager {
  package var title: String {
    switch self {
    case .kubewright: "Kubewright"
    case .helm: "Helm"
    case .flux: "Flux"
    case .argoCD: "Argo CD"
    }
  }

  /// The tool's field manager name in the API server.
  fileprivate var fieldManager: String {
    switch self {
    case .kubewright: ApplySet.manager
    case .helm: "helm"
    case .flux: "helm-controller"
    case .argoCD: "argocd-controller"
    }
  }

  /// Returns the merge patch that transfers an object, and all fields that we set, to this tool.
  ///
  /// Helm adopts only objects with its label, and refuses to change the fields of another manager.
  /// Source: helm/helm, pkg/action/validate.go.
  package func patch(receiving live: APIObject) -> JSONValue {
    let labels: [String: JSONValue] = [
      ApplySet.memberLabel: .null, "app.kubernetes.io/managed-by": "Helm",
    ]
    var metadata = ["labels": JSONValue.object(labels)]
    let own = live.fields(of: .kubewright)
    if let first = own.first {
      // The API server keeps one entry for each manager that applies.
      let joined = own + live.fields(of: self)
      let entry = joined.reduce(first) { $0.merging(["fieldsV1": $1["fieldsV1"] ?? [:]]) }
        .merging(["manager": .string(fieldManager), "operation": "Apply"])
      metadata["managedFields"] = .array(
        live.managedFields.filter { !joined.contains($0) } + [entry]
      )
    }
    return ["metadata": .object(metadata)]
  }
}

extension APIObject {
  /// Returns the tool that has taken over this live object, if the object indicates one.
  ///
  /// Helm may adopt an object without changing it, so the time of Helm's last release revision is
  /// compared. An object that we have applied since then is ours.
  package func successor(helmRevisedAt revised: String?) -> ChartSpec.Manager? {
    let labels: [String: String] = view.labels
    if ["helm", "kustomize"].contains(where: { labels["\($0).toolkit.fluxcd.io/name"] != nil }) {
      return .flux
    }
    if !words(of: "argocd.argoproj.io/tracking-id").isEmpty || !fields(of: .argoCD).isEmpty {
      return .argoCD
    }
    guard let revised else { return nil }
    // API servers write all times in UTC and in one format, so they can be compared as strings.
    let applied = fields(of: .kubewright).compactMap { $0["time"]?.string }
    return applied.contains { $0 > revised } ? nil : .helm
  }

  fileprivate var managedFields: [JSONValue] { view.managedFields }

  fileprivate func fields(of manager: ChartSpec.Manager) -> [JSONValue] {
    managedFields.filter {
      $0["manager"]?.string == manager.fieldManager && $0["subresource"] == nil
    }
  }
}
