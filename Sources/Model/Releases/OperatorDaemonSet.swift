// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

/// The DaemonSet that a preset's operator runs.
package struct OperatorDaemonSet: Sendable {
  let namespace: String
  let name: String
  /// The agent's version; nil if the chart does not specify it.
  let version: KubernetesVersion?

  package init(namespace: String, name: String, version: KubernetesVersion?) {
    self.namespace = namespace
    self.name = name
    self.version = version
  }

  package var path: String { "/apis/apps/v1/namespaces/\(namespace)/daemonsets/\(name)" }

  /// A reference to the DaemonSet, with only its kind and name.
  package var object: APIObject {
    let metadata: JSONValue = ["name": .string(name), "namespace": .string(namespace)]
    return APIObject(
      ["apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": metadata],
      reason: ""
    )
  }

  /// Returns why `live` is not at the new version yet; nil if it is, or if it reports no version.
  package func lag(of live: JSONValue) -> String? {
    guard let version, let found = Self.versions(live).compactMap(\.self).last,
      found != version
    else { return nil }
    return "\(object.title) has \(found), and its operator has yet to give it \(version)"
  }

  /// Returns the versions of a workload's chart and image; not every chart labels its objects.
  package static func versions(_ workload: JSONValue) -> [KubernetesVersion?] {
    let workload = WorkloadView(workload)
    let label = workload.label("helm.sh/chart") ?? ""
    let image = workload.template.containers.first?["image"]?.string ?? ""
    let chart = label.drop { !$0.isNumber }
    let tag = image.prefix { $0 != "@" }.split(separator: ":").last ?? ""
    return [chart, tag].map { KubernetesVersion.reported(String($0)) }
  }
}
