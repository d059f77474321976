// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values

/// The permissions of kube-proxy, the pod network's daemons and the copies off the hosts, which
/// authenticate as their node.
///
/// So NodeRestriction limits their writes to that node. Bindings name each node instead of the
/// group `system:nodes`, because a certificate stays valid when its host leaves.
package enum WorkerRBAC {
  /// The bindings that a cluster can have; every cluster has the first.
  package static let bindingNames: [String] = ([KubeProxy.name] + daemons + [Offsite.name]).map(
    bindingName
  )

  /// The daemons for which Kubewright creates a ClusterRole.
  package static let daemons: [String] = [CNIType.flannel.rawValue, KubeRouter.name]

  package static func user(of node: String) -> String { "system:node:\(node)" }

  private static func bindingName(_ service: String) -> String { "kubewright:workers:\(service)" }

  /// Returns the bindings for the workers of the spec, and for the nodes `keeping` their
  /// permissions.
  package static func bindings(_ cluster: ClusterSpec, keeping: [String] = []) -> [ClusterObject] {
    let nodes: [String] = Set(cluster.hosts(with: .worker).map(\.name) + keeping).sorted()
    let subjects: [JSONValue] = nodes.map { RBACObject.subject("User", user(of: $0)) }
    // An empty `subjects` list is omitted, to match the object that the API server returns.
    let members: [JSONValue.Entry] = nodes.isEmpty ? [] : [("subjects", .array(subjects))]
    func binding(_ service: String, to role: String) -> ClusterObject {
      let minor: Minor = cluster.kubernetes.version.minor
      return RBACObject(minor: minor, kind: "ClusterRoleBinding", name: bindingName(service))
        .object(
          [("roleRef", RBACObject.clusterRole(role))] + members,
          reason: "Grants each worker the permissions of \(service)."
        )
    }
    let used: [String] = [cluster.network.cni.rawValue, cluster.network.policy.rawValue]
    // This binding always exists, because a disabled kube-proxy runs until its replacement works.
    return [binding(KubeProxy.name, to: "system:node-proxier")]
      + (daemons.filter(used.contains) + (cluster.offsite == nil ? [] : [Offsite.name])).map {
        binding($0, to: "kubewright:\($0)")
      }
  }

  /// Returns the ClusterRole of a service.
  static func role(_ daemon: String, _ rules: [JSONValue], binary: String, in cluster: ClusterSpec)
    -> ClusterObject
  {
    let minor: Minor = cluster.kubernetes.version.minor
    return RBACObject(minor: minor, kind: "ClusterRole", name: "kubewright:\(daemon)")
      .object([("rules", .array(rules))], reason: "The permissions of \(binary) in the API.")
  }

  package static func bindingPath(_ name: String) -> String {
    "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/\(name)"
  }
}
