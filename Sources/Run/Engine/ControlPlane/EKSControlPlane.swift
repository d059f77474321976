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
/// EKS manages the credentials and runs etcd, pods get addresses of the VPC, and kubelets may skip
/// minors.
struct EKSControlPlane: ControlPlane {
  let clients: ClusterClients
  private let membership: EKSMembership
  /// The pod limit of each instance type.
  private var maxPods: [String: Int] = [:]
  /// The user's certificates for hybrid nodes, by host name.
  private var certificates: [String: Credential] = [:]
  private let isBoot: Bool

  var keys: ObservedState.Keys? { nil }

  private init(_ membership: EKSMembership, _ stateReader: StateReader) {
    self.membership = membership
    clients = ClusterClients(
      cluster: stateReader.cluster,
      eks: EKSCredentials(membership, spec: stateReader.cluster.controlPlane.eks ?? EKSSpec()),
      forwards: PortForwards(fleet: stateReader.fleet)
    )
    isBoot = Self.isBoot(stateReader.state)
  }

  /// Whether a host applies its user data to itself.
  private static func isBoot(_ state: StateDirectory) -> Bool {
    state.path.hasPrefix(HostScript.bootDirectory + "/")
  }

  init(recordedBy stateReader: StateReader) async throws {
    let state: StateDirectory = stateReader.state
    let spec: EKSSpec = stateReader.cluster.controlPlane.eks ?? EKSSpec()
    let recorded: EKSMembership? = try state.eks()
    var membership: EKSMembership = try await stateReader.discovery.membership(
      state.facts(),
      known: recorded
    )
    if Self.isBoot(state) {
      membership = await EKSAuthority.atBoot(membership, recorded: recorded, spec) { _ in }
    } else if recorded != nil, spec.certificateAuthority == nil,
      let current = try? await EKSAuthority.published(for: membership, spec)
    {
      membership.authority = current
    }
    self.init(membership, stateReader)
  }

  static func read(
    _ source: ControlPlaneSource,
    after hosts: ObservedState,
    _ stateReader: StateReader
  )
    async throws -> (ObservedState, any ControlPlane)
  {
    let cluster = stateReader.cluster
    let state = stateReader.state
    let spec = cluster.controlPlane.eks ?? EKSSpec()
    var facts: [String: HostFacts] = hosts.facts
    let recorded: [String: HostFacts] = (try? state.facts()) ?? [:]
    var identities: AWSIdentities?
    if case .live = source {
      identities = try await AWSIdentities(spec, completing: &facts, recorded: recorded)
    }
    var membership = try await stateReader.discovery.membership(
      facts,
      known: identities == nil ? state.eks() : nil
    )
    if case .live = source {
      if isBoot(state) {
        membership = await EKSAuthority.atBoot(
          membership,
          recorded: try state.eks(),
          spec,
          events: stateReader.events
        )
      }
      try await InstanceNaming(membership: membership, cluster: cluster)
        .complete(&facts, recorded: recorded, in: stateReader.fleet)
      identities?.unnamed.removeAll { facts[$0]?.instance?.naming == .instanceID }
    }
    var found = Self(membership, stateReader)
    facts.takeNodeAddresses(in: membership)
    let observedState: ObservedState = hosts.with(facts: facts)
      .with(ObservedState.EKSCluster(membership: membership, undescribed: identities?.unchecked))
    found.maxPods = try await stateReader.discovery.maxPods(of: facts, in: membership)
    if case .live(let intent) = source, let identities {
      if let summary = identities.summary(of: cluster, facts: observedState.facts) {
        await stateReader.events(.note(summary))
      }
      try PreflightCheck.check(.eks, of: observedState, for: intent)
      for warning in EKSChecks.warnings(observedState) + [identities.nameWarning].compactMap(\.self)
      {
        await stateReader.events(.note("warning: \(warning)"))
      }
    }
    guard let directory = spec.hybrid?.certificates else { return (observedState, found) }
    var faults: [Failure] = []
    for host in cluster.hosts.map(\.name) where observedState.facts[host] != nil {
      do {
        let certificate = try HostCertificate(of: host, in: directory)
        found.certificates[host] = certificate.credential
        if let warning = certificate.warning {
          await stateReader.events(.note("warning: \(warning)"))
        }
      } catch let failure as Failure {
        faults.append(failure)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return (observedState, found)
  }

  func credentials(of host: String, _ facts: HostFacts) -> HostCredentials {
    var own = membership
    own.maxPods =
      clients.cluster.controlPlane.eks?.maxPods ?? facts.instance.flatMap { maxPods[$0.type] }
    return HostCredentials(eks: own, certificate: certificates[host], isBoot: isBoot)
  }

  func save(_ observedState: ObservedState, in state: StateDirectory) throws {
    try state.record(eks: membership)
  }

  func kubeconfig() -> Sensitive { Sensitive(EKSKubeconfig.text(membership)) }
}
