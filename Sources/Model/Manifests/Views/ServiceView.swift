// SPDX-License-Identifier: Apache-2.0

package import Values

/// A Service.
package struct ServiceView: KubernetesObject {
  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  /// `None` for a headless Service.
  package var clusterIP: String? { spec["clusterIP"]?.string }
  package var ports: [JSONValue] { spec["ports"]?.array ?? [] }
  /// Whether Kubernetes maintains its endpoints.
  package var hasSelector: Bool { spec["selector"] != nil }
  /// Whether a node passes traffic from outside only to its own pods.
  package var isLocal: Bool { spec["externalTrafficPolicy"] == "Local" }
}
