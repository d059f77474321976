// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import Manifests
import Values

/// The record that `verify` has seen a NetworkPolicy engine at work that the spec does not name.
///
/// Only a test with pods shows such an engine, and `status` starts no pod. The record is in the
/// cluster, so that all operators have it.
package struct OwnPolicyEngine: Sendable {
  private static let path: String = "/api/v1/namespaces/kube-system"
  private static let annotation: String = "kubewright/policies-enforced"

  private let api: KubernetesAPI

  package init(api: KubernetesAPI) { self.api = api }

  package func works() async throws -> Bool {
    let namespace: JSONValue? = try await api.get(Self.path)
    return namespace.map(ObjectView.init)?.annotation(Self.annotation) == "true"
  }

  package func record(works: Bool) async throws {
    let annotations: JSONValue = .object([Self.annotation: works ? .string("true") : .null])
    _ = try await api.merge(["metadata": ["annotations": annotations]], into: Self.path)
  }
}
