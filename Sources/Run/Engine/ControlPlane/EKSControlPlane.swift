// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Planner
import Resources
import Spec
import Values

/// A control plane in Amazon EKS, whose workers are the spec's hosts.
///
/// EKS keeps its keys and runs etcd, pods get addresses of the VPC, and kubelets may skip minors.
struct EKSControlPlane: ControlPlane {
  let clients: ClusterClients
  private let membership: EKSMembership
  /// The pod limit of each instance type.
  private var maxPods: [String: Int] = [:]
  /// The user's certificates for hybrid nodes, by host name.
  private var certificates: [String: Credential] = [:]
  private let isBoot: Bool

  var keys: Survey.Keys? { nil }

  private init(_ membership: EKSMembership, _ surveyor: Surveyor) {
    self.membership = membership
    clients = ClusterClients(
      cluster: surveyor.cluster,
      eks: EKSCredentials(membership, spec: surveyor.cluster.controlPlane.eks ?? EKSSpec()),
      forwards: PortForwards(fleet: surveyor.fleet)
    )
    isBoot = surveyor.state.path.hasPrefix(HostScript.bootFolder + "/")
  }

  init(recordedBy surveyor: Surveyor) async throws {
    let state: StateFolder = surveyor.state
    self.init(try await surveyor.discovery.membership(state.facts(), known: state.eks()), surveyor)
  }

  static func read(_ source: ControlPlaneSource, after hosts: Survey, _ surveyor: Surveyor)
    async throws -> (Survey, any ControlPlane)
  {
    let (cluster, state) = (surveyor.cluster, surveyor.state)
    let spec = cluster.controlPlane.eks ?? EKSSpec()
    var facts: [String: HostFacts] = hosts.facts
    var identities: AWSIdentities?
    if case .live = source {
      identities = try await AWSIdentities(
        spec,
        completing: &facts,
        recorded: (try? state.facts()) ?? [:]
      )
    }
    let membership = try await surveyor.discovery.membership(
      facts,
      known: identities == nil ? state.eks() : nil
    )
    var found = Self(membership, surveyor)
    facts.takeNodeAddresses(in: membership)
    let survey: Survey = hosts.with(facts: facts)
      .with(Survey.EKSCluster(membership: membership, undescribed: identities?.unchecked))
    found.maxPods = try await surveyor.discovery.maxPods(of: facts, in: membership)
    if case .live(let intent) = source, let identities {
      if let summary = identities.summary(of: cluster, facts: survey.facts) {
        await surveyor.events(.note(summary))
      }
      try Refusal.check(.eks, of: survey, for: intent)
      for warning in EKSChecks.warnings(survey) + [identities.nameWarning].compactMap(\.self) {
        await surveyor.events(.note("warning: \(warning)"))
      }
    }
    guard let folder = spec.hybrid?.certificates else { return (survey, found) }
    var faults: [Failure] = []
    for host in cluster.hosts.map(\.name) where survey.facts[host] != nil {
      do {
        let certificate = try HostCertificate(of: host, in: folder)
        found.certificates[host] = certificate.credential
        if let warning = certificate.warning { await surveyor.events(.note("warning: \(warning)")) }
      } catch let failure as Failure {
        faults.append(failure)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return (survey, found)
  }

  func credentials(of host: String, _ facts: HostFacts) -> HostCredentials {
    var own = membership
    own.maxPods =
      clients.cluster.controlPlane.eks?.maxPods ?? facts.instance.flatMap { maxPods[$0.type] }
    return HostCredentials(eks: own, certificate: certificates[host], isBoot: isBoot)
  }

  func save(_ survey: Survey, in state: StateFolder) throws { try state.record(eks: membership) }

  func kubeconfig() -> Sensitive { Sensitive(EKSKubeconfig.text(membership)) }
}
