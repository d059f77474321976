// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Planner
import Resources
import Spec
import Values

/// A control plane in Amazon EKS, whose workers are the spec's hosts.
struct EKSControlPlane: ControlPlane {
  let cluster: ClusterSpec
  let membership: EKSMembership
  /// The cluster's details and pod limit for each host, by host name.
  let hosts: [String: EKSMembership]
  /// The user's certificates for hybrid nodes, by host name.
  let certificates: [String: Credential]
  let nodeNames: [String: String]
  let clients: ClusterClients
  /// Whether the boot script of user data started this run.
  let isBoot: Bool

  // EKS keeps its keys and runs etcd, and pods get addresses of the VPC.
  var authority: Digest? { nil }
  var newCredentials: [String] { [] }
  var hasExpired: Bool { false }
  var hasHiddenMember: Bool { false }
  var podSubnets: [String: PerFamily<CIDR>] { [:] }
  var nodes: Set<String>? { nil }
  var otherNodes: [OtherNode] { [] }
  var etcd: EtcdPlan? { nil }
  var release: KubernetesVersion? { nil }
  // Kubelets may skip minors, and EKS upgrades the rest.
  var steps: [ClusterSpec] { [cluster] }

  func context(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts,
    shared: SharedFiles,
    binaries: [String: BinaryFile],
    registryFiles: RegistryFiles
  ) -> HostContext {
    HostContext(
      cluster: cluster,
      host: host,
      facts: facts,
      shared: shared,
      binaries: binaries,
      eks: hosts[host.name],
      certificate: certificates[host.name],
      registryFiles: registryFiles,
      isBoot: isBoot
    )
  }

  func save(in state: StateFolder) throws { try state.record(eks: membership) }

  func kubeconfig() -> Sensitive { Sensitive(EKSKubeconfig.text(membership)) }

  func connectionCheck(of host: String) -> ConnectionCheck? {
    hosts[host].map { ConnectionCheck(of: host, $0) }
  }

  func faults(of host: HostState, isNode: Bool) -> [Failure] {
    let getsKubelet = host.changes.contains {
      $0.id.kind == Binary.kind && $0.id.name.hasSuffix("/\(Kubelet.name)") && $0.action != .remove
    }
    return (isNode ? JoinedNode(host: host, membership: membership).faults : [])
      + (getsKubelet ? [Preflight.newerWorkers(membership)].compactMap(\.self) : [])
  }

  func joinCheck(on member: Fleet.Member) async throws -> JoinCheck? {
    try await JoinCheck(
      on: member,
      membership: membership,
      nodeName: nodeNames[member.spec.name] ?? member.spec.name
    )
  }
}

extension Surveyor {
  /// Finds the EKS cluster, and reports the AWS identities of the operator and the hosts.
  func eksControlPlane(_ facts: inout [String: HostFacts]) async throws -> EKSControlPlane {
    let identities = try await AWSIdentities(
      cluster.controlPlane.eks ?? EKSSpec(),
      completing: &facts,
      recorded: (try? state.facts()) ?? [:]
    )
    let membership = try await eksMembership(facts)
    facts.takeNodeAddresses(in: membership)
    let hosts = try await eksMemberships(in: membership, of: facts)
    try await report(identities, facts: facts, membership: membership)
    return eksControlPlane(membership, hosts, facts, try await hostCertificates(facts))
  }

  /// The control plane for hosts with these facts, without asking them.
  func draftedEKS(_ facts: inout [String: HostFacts]) async throws -> EKSControlPlane {
    let membership = try await eksMembership(facts, known: state.eks())
    facts.takeNodeAddresses(in: membership)
    let hosts = try await eksMemberships(in: membership, of: facts)
    return eksControlPlane(membership, hosts, facts, try await hostCertificates(facts))
  }

  /// Reads the user's certificates for hybrid nodes, by host name; none for EC2 instances.
  /// - Throws: `Failures` (`invalidInput`) with each that is missing or not valid.
  private func hostCertificates(
    _ facts: [String: HostFacts]
  ) async throws -> [String: Credential] {
    guard let folder = cluster.controlPlane.eks?.hybrid?.certificates else { return [:] }
    var found: [String: Credential] = [:]
    var faults: [Failure] = []
    for host in cluster.hosts.map(\.name) where facts[host] != nil {
      do {
        let certificate = try HostCertificate(of: host, in: folder)
        found[host] = certificate.credential
        if let warning = certificate.warning { await events(.note("warning: \(warning)")) }
      } catch let failure as Failure {
        faults.append(failure)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return found
  }

  func recordedEKS() async throws -> EKSControlPlane {
    let facts = try state.facts()
    return eksControlPlane(try await eksMembership(facts, known: state.eks()), [:], facts)
  }

  private func eksControlPlane(
    _ membership: EKSMembership,
    _ hosts: [String: EKSMembership],
    _ facts: [String: HostFacts],
    _ certificates: [String: Credential] = [:]
  ) -> EKSControlPlane {
    EKSControlPlane(
      cluster: cluster,
      membership: membership,
      hosts: hosts,
      certificates: certificates,
      nodeNames: facts.nodeNames,
      clients: ClusterClients(
        cluster: cluster,
        eks: EKSCredentials(membership, spec: cluster.controlPlane.eks ?? EKSSpec()),
        forwards: PortForwards(fleet: fleet)
      ),
      isBoot: state.path.hasPrefix(HostScript.bootFolder + "/")
    )
  }
}
