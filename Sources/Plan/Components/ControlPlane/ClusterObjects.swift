// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
package import Spec
package import Values

/// An object in the Kubernetes API, or a patch for a node.
package struct ClusterObject: Sendable, Equatable {
  /// `clusterrolebinding/kubewright:kube-apiserver-to-kubelet`, `node/worker-1`.
  package var name: String
  /// The path at which the object is read and replaced: `/api/v1/nodes/worker-1`.
  package var path: String
  /// The path at which the object is created: `path` without the name.
  package var collection: String
  package var content: JSONValue
  /// A summary for the plan: `pod subnet 10.16.0.0/24, 2 labels`.
  package var summary: String
  package var reason: String
}

/// The API objects that a cluster needs in addition to those that API servers create.
package enum ClusterObjects {
  /// Returns the objects of the stage `objects`, in the order to create them.
  ///
  /// `keeping` names nodes that are no longer workers in the spec but keep their permissions.
  package static func all(_ cluster: ClusterSpec, keeping: [String] = []) -> [ClusterObject] {
    let minor = cluster.kubernetes.version.minor
    let ofHandlers: [ClusterObject] = RuntimeClasses.all(cluster) + UntrustedPods.policy(cluster)
    // EKS has its own RBAC rules and policies.
    if !cluster.manages(.servers) { return ofHandlers }
    var objects: [ClusterObject] = [kubeletAccess(minor)] + ofHandlers
    if Admission.usesPodSecurityPolicy(cluster) { objects += PodSecurityPolicies.objects(minor) }
    objects += InstalledPodNetwork.objects(cluster) + ReservedNodePorts.objects(cluster)
    objects += KubeRouter.objects(cluster) + Offsite.objects(cluster)
    return objects + WorkerRBAC.bindings(cluster, keeping: keeping)
  }

  /// Gives the API server access to kubelets.
  ///
  /// The API server's kubelet client has no built-in permissions, because it is not in
  /// `system:masters`.
  private static func kubeletAccess(_ minor: Minor) -> ClusterObject {
    RBACObject(
      minor: minor,
      kind: "ClusterRoleBinding",
      name: "kubewright:kube-apiserver-to-kubelet"
    )
    .object(
      [
        ("roleRef", RBACObject.clusterRole("system:kubelet-api-admin")),
        ("subjects", [RBACObject.subject("User", "kube-apiserver-kubelet-client")]),
      ],
      reason: "Lets the API server read logs from kubelets and run commands in pods."
    )
  }

  /// Returns the RuntimeClass of each handler; none if the version does not have that kind.
  package static func runtimeClasses(_ cluster: ClusterSpec) -> [ClusterObject] {
    RuntimeClasses.all(cluster)
  }

  /// Returns the patches of the stage `nodes`: pod subnets, and labels that a kubelet may not set
  /// itself.
  ///
  /// Taints are not included: they are a list, so a patch depends on the node's current taints.
  package static func nodePatches(
    _ cluster: ClusterSpec,
    podSubnets: [String: PerFamily<CIDR>]
  ) -> [ClusterObject] {
    cluster.hosts(with: .worker).map { host in
      let labels = labels(of: host, in: cluster)
      var metadata: [JSONValue.Entry] = [("labels", .object(labels.mapValues(JSONValue.string)))]
      var summary = labels.count.counting("label")
      var annotations: [String: String] = host.annotations
      if host.membership != nil {
        annotations[MemberScripts.owner] = MemberScripts.machine(of: host)
      }
      if !annotations.isEmpty {
        metadata.append(("annotations", .object(annotations.mapValues(JSONValue.string))))
        summary += ", " + annotations.count.counting("annotation")
      }
      var members: [JSONValue.Entry] = [("metadata", .ordered(metadata))]
      if let subnet = podSubnets[host.name] {
        // The API server derives podCIDRs from one podCIDR.
        let first = ("podCIDR", JSONValue.string(subnet.first.description))
        let both = ("podCIDRs", JSONValue.strings(subnet.all.map(\.description)))
        members.append(("spec", .ordered(subnet.second == nil ? [first] : [first, both])))
        summary = "pod subnet \(subnet), " + summary
      }
      return ClusterObject(
        name: "node/\(host.name)",
        path: "/api/v1/nodes/\(host.name)",
        collection: "/api/v1/nodes",
        content: .ordered(members),
        summary: summary,
        reason: "The node's pod subnet, and labels for its roles and from the spec."
      )
    }
  }

  /// Returns the labels of a node: those of the spec, of its roles and of its handlers.
  package static func labels(of host: HostSpec, in cluster: ClusterSpec) -> [String: String] {
    let labels = host.labels.merging(RuntimeClasses.labels(of: host)) { own, _ in own }
    // On EKS, the owner of the cluster labels the roles of nodes.
    if !cluster.manages(.servers) { return labels }
    let minor = cluster.kubernetes.version.minor
    var roles: [String: String] = ["node-role.kubernetes.io/worker": ""]
    if host.roles.contains(.controlPlane) {
      roles[Catalog.standard.fact(.controlPlaneLabel, at: minor)] = ""
    }
    // The spec's value for a role label wins, because pods may select it by a value such as `true`.
    return labels.merging(roles) { own, _ in own }
  }
}

/// The common part of RBAC objects.
struct RBACObject {
  let minor: Minor
  let kind: String
  let name: String
  var namespace: String?

  func object(
    _ members: [JSONValue.Entry],
    reason: String
  ) -> ClusterObject {
    let version = Catalog.standard.fact(.rbacAPIVersion, at: minor)
    let scope = namespace.map { "/namespaces/\($0)" } ?? ""
    let collection = "/apis/\(version)\(scope)/\(kind.lowercased())s"
    let metadata: JSONValue =
      namespace.map { ["name": .string(name), "namespace": .string($0)] } ?? ["name": .string(name)]
    let document = JSONValue.ordered(
      [("apiVersion", .string(version)), ("kind", .string(kind)), ("metadata", metadata)] + members
    )
    return ClusterObject(
      name: "\(kind.lowercased())/\(name)",
      path: "\(collection)/\(name)",
      collection: collection,
      content: document,
      summary: "new",
      reason: reason
    )
  }

  static func clusterRole(_ name: String) -> JSONValue {
    ["apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": .string(name)]
  }

  static func subject(_ kind: String, _ name: String) -> JSONValue {
    ["apiGroup": "rbac.authorization.k8s.io", "kind": .string(kind), "name": .string(name)]
  }
}
