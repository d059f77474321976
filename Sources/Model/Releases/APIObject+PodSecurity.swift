// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Spec
import Values

extension APIObject {
  private static let controllers = ["Deployment.apps", "DaemonSet.apps", "StatefulSet.apps"]

  /// Whether this namespace may reject pods that `live` admits.
  ///
  /// Without a label, it has the cluster's level, which may be the strictest.
  package func mayRefusePods(of live: APIObject) -> Bool {
    func strictness(_ namespace: APIObject) -> Int {
      let label = namespace.content["metadata"]?["labels"]?["pod-security.kubernetes.io/enforce"]
      let lenient: [PodSecurity] = [.privileged, .baseline]
      return lenient.firstIndex { $0.rawValue == label?.string } ?? lenient.count
    }
    return strictness(self) > strictness(live)
  }

  /// Returns a namespace or a workload with the `podSecurity` of the charts in that namespace.
  ///
  /// The most permissive level applies, so that the pods of all these charts can start.
  func withPodSecurity(of charts: [ChartSpec]) -> Self {
    let place: String? = isNamespace ? name : namespace
    let levels = charts.filter { $0.namespace == place }.compactMap(\.podSecurity)
    let order: [PodSecurity] = [.privileged, .baseline, .restricted]
    guard let level = order.first(where: { levels.contains($0) })?.rawValue else { return self }
    if isNamespace {
      // Without `warn`, the API server would warn about admitted pods based on the cluster-wide
      // level.
      return labelled("pod-security.kubernetes.io/enforce", level)
        .labelled("pod-security.kubernetes.io/warn", level)
    }
    // A controller whose pods were rejected backs off for up to 17 minutes, unless its object
    // changes.
    guard Self.controllers.contains(groupKind.description) else { return self }
    return annotated(["kubewright/pod-security": level])
  }
}
