// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
package import Planner
package import Spec
package import Values

/// The cluster's control plane, which runs on hosts of the spec or in Amazon EKS.
///
/// A survey creates it and writes nothing. `save` stores its data once the user has agreed.
package protocol ControlPlane: Sendable {
  var clients: ClusterClients { get }
  /// The digest of the CA that all hosts must trust; nil if Amazon EKS has it.
  var authority: Digest? { get }
  /// New and renewed credentials, as lines of the plan.
  var newCredentials: [String] { get }
  /// Whether a CA had expired before it was replaced, so that services may not work together until
  /// all have restarted.
  var hasExpired: Bool { get }
  /// Whether a member of etcd connects to the others from another address than its own.
  var hasHiddenMember: Bool { get }
  /// The pod subnets that Kubewright assigns, by host name.
  var podSubnets: [String: PerFamily<CIDR>] { get }
  /// The nodes that are not hosts of the spec.
  var otherNodes: [OtherNode] { get }
  /// The names of the nodes that have registered; nil if that is unknown.
  var nodes: Set<String>? { get }
  /// The changes to etcd's members; nil if EKS runs etcd, or without a survey.
  var etcd: EtcdPlan? { get }
  /// The release that the cluster runs; nil if that is unknown.
  var release: KubernetesVersion? { get }
  /// The clusters that this one becomes, one after the other; the last is that of the spec.
  var steps: [ClusterSpec] { get }

  /// Returns everything that the components of `host` are rendered from when it belongs to
  /// `cluster`, which is one of `steps`.
  func context(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts,
    shared: SharedFiles,
    binaries: [String: BinaryFile],
    registryFiles: RegistryFiles
  ) -> HostContext

  /// Writes credentials and records to the state folder.
  func save(in state: StateFolder) throws

  /// The operator's kubeconfig.
  func kubeconfig() throws -> Sensitive

  /// The check of the connection from `host` to the API of EKS, which runs before any change.
  func connectionCheck(of host: String) -> ConnectionCheck?

  /// Returns why a worker of EKS cannot have the planned changes; none for other clusters.
  ///
  /// `isNode` tells whether its kubelet has run.
  func faults(of host: HostState, isNode: Bool) -> [Failure]

  /// Asks a host why its node is not Ready in EKS; nil for other clusters.
  func joinCheck(on member: Fleet.Member) async throws -> JoinCheck?
}

extension Surveyor {
  /// Finds the control plane, and adds to `facts` what EC2 knows about the instances.
  /// - Throws: `Failures` if the spec would break the running cluster.
  func controlPlane(_ facts: inout [String: HostFacts]) async throws -> any ControlPlane {
    cluster.isEKS ? try await eksControlPlane(&facts) : try await ownControlPlane(facts)
  }

  /// Returns the control plane from the state folder, without a survey of the hosts.
  /// - Throws: `Failure` (`state`) if the state folder has no such cluster.
  package func recordedControlPlane() async throws -> any ControlPlane {
    cluster.isEKS ? try await recordedEKS() : try await recordedOwn()
  }
}
