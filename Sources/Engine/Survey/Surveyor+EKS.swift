// SPDX-License-Identifier: Apache-2.0

package import AWS
package import Components
package import Facts
import FoundationEssentials
import Planner
package import Spec
import Transport
import Values

extension Surveyor {
  /// Returns the details of the cluster and the pod limit for each host, by host name.
  /// - Throws: `Failure` if an instance type is unknown.
  func eksMemberships(
    in membership: EKSMembership,
    of facts: [String: HostFacts]
  ) async throws -> [String: EKSMembership] {
    let spec = cluster.controlPlane.eks ?? EKSSpec()
    let instances = cluster.hosts.compactMap { facts[$0.name]?.instance }
    let pods = try await maxPods(spec, types: Set(instances.map(\.type)), membership)
    return Dictionary(
      uniqueKeysWithValues: cluster.hosts.map { host in
        var own = membership
        own.maxPods = spec.maxPods ?? (facts[host.name]?.instance).flatMap { pods[$0.type] }
        return (host.name, own)
      }
    )
  }

  /// Reports the AWS identities, and warns of problems with roles and tags.
  /// - Throws: `Failures` with the problems that would keep nodes from joining.
  func report(
    _ identities: AWSIdentities,
    facts: [String: HostFacts],
    membership: EKSMembership
  ) async throws {
    if let summary = identities.summary(of: cluster, facts: facts) { await events(.note(summary)) }
    let tags = Preflight.tags(
      cluster: cluster,
      facts: facts,
      membership: membership,
      unchecked: identities.unchecked
    )
    let faults =
      tags.faults + Preflight.familyFaults(cluster: cluster, facts: facts, membership: membership)
      + Preflight.hybridFaults(cluster: cluster, membership: membership)
      + Preflight.registrationFaults(cluster: cluster, facts: facts, membership: membership)
    guard faults.isEmpty else { throw Failures(faults) }
    let release = Preflight.releaseWarning(membership).map { [$0] } ?? []
    let warnings = Preflight.eksWarnings(cluster: cluster, facts: facts) + tags.warnings + release
    for warning in warnings + [identities.nameWarning].compactMap(\.self) {
      await events(.note("warning: \(warning)"))
    }
  }

  /// Returns the changes in the API.
  ///
  /// Operators who join workers to EKS may lack permission for its API. Then these changes are
  /// skipped, with a note.
  ///
  /// - Throws: the errors of `ObjectPlanner.changes`.
  func objectChanges(
    _ planner: ObjectPlanner,
    apiMayRun: Bool
  ) async throws -> [Stage: [ObjectChange]] {
    do {
      return try await planner.changes(apiMayRun: apiMayRun)
    } catch let failure as Failure
      where (failure.kind == .step || failure.kind.isAccessDenied) && planner.cluster.isEKS
    {
      let names = ClusterObjects.all(cluster).map(\.name) + ["labels and taints of nodes"]
      await events(
        .note(
          "skipped, because a request to the API failed: \(names.joined(separator: ", ")); "
            + "\(failure.what): \(failure.why ?? "")"
        )
      )
      return [:]
    }
  }

  /// Finds the cluster in the spec, in the record of an earlier run (`known`), or with AWS.
  /// - Throws: `Failure` if there is no such cluster.
  package func eksMembership(
    _ facts: [String: HostFacts],
    known: EKSMembership? = nil
  ) async throws -> EKSMembership {
    await events(.phase("EKS cluster"))
    let spec = cluster.controlPlane.eks ?? EKSSpec()
    let instances = cluster.hosts.compactMap { facts[$0.name]?.instance }
    let region = spec.region ?? instances.first?.region
    var name = spec.cluster
    if name == nil, known?.fits(spec) != true {
      name = try await tagged(spec, instances, region: region)
    }
    func made(
      _ name: String,
      _ region: String,
      _ endpoint: String,
      _ pem: String,
      _ cidr: CIDR?,
      minor: Minor? = nil,
      remote: [CIDR]? = nil
    ) -> EKSMembership {
      EKSMembership(
        cluster: name,
        region: region,
        endpoint: endpoint,
        authority: pem,
        serviceNetwork: spec.serviceCIDR ?? cidr,
        authenticator: spec.authenticator,
        chosenCloudProvider: spec.cloudProvider,
        ec2Endpoint: spec.endpoints.ec2,
        stsEndpoint: spec.endpoints.sts,
        version: cluster.kubernetes.version,
        clusterMinor: minor,
        hybrid: spec.hybrid,
        remoteNodeNetworks: spec.hybrid == nil ? nil : remote
      )
    }
    // The spec's current settings replace those of the earlier run.
    if let known, known.fits(spec) {
      return made(
        known.cluster,
        known.region,
        known.endpoint,
        try spec.certificateAuthority.map(CertificateAuthority.pem) ?? known.authority,
        known.serviceNetwork,
        remote: known.remoteNodeNetworks
      )
    }
    if let name, let region, let endpoint = spec.endpoint, let encoded = spec.certificateAuthority {
      let authority = try CertificateAuthority.pem(encoded)
      // An earlier run may have asked EKS.
      let recorded = try state.eks().flatMap { former in
        former.cluster == name && former.authority == authority ? former : nil
      }
      return made(name, region, endpoint, authority, recorded?.serviceNetwork)
    }
    let given = ClusterDiscovery.Known(
      cluster: name,
      endpoint: spec.endpoint,
      certificateAuthority: spec.certificateAuthority,
      serviceNetwork: spec.serviceCIDR
    )
    let found = try await spec.withAWS(region: region) {
      try await ClusterDiscovery(given, context: $0)
    }
    return made(
      found.cluster,
      found.region.name,
      found.endpoint,
      found.certificateAuthority,
      found.serviceNetwork,
      minor: found.version,
      remote: found.remoteNodeNetworks
    )
  }

  /// Returns the cluster that the instances' tags name.
  /// - Throws: `Failure` (`preflight`) if they name more than one.
  private func tagged(
    _ spec: EKSSpec,
    _ instances: [InstanceIdentity],
    region: String?
  ) async throws -> String? {
    var names = Set(instances.flatMap { ClusterTag.clusters(in: $0.tags ?? [:]) })
    if names.isEmpty, let instance = instances.first, instance.tags == nil {
      let tags = try await spec.withAWS(region: region) { aws in
        try await aws.ec2(try await aws.region().value).instance(instance.id)?.tags ?? [:]
      }
      names = Set(ClusterTag.clusters(in: tags))
    }
    guard names.count < 2 else {
      throw Failure(
        .preflight,
        "the instances are tagged for more than one cluster",
        why: names.sorted().joined(separator: ", "),
        remedy: "set spec.controlPlane.eks.cluster"
      )
    }
    return names.first
  }

  private func maxPods(
    _ spec: EKSSpec,
    types: Set<String>,
    _ membership: EKSMembership
  ) async throws -> [String: Int] {
    guard spec.maxPods == nil, !types.isEmpty else { return [:] }
    // With IPv6, the VPC CNI always assigns prefixes.
    let settings = MaxPods.Settings(membership.isIPv6 ? .prefixes : spec.podAddresses)
    return try await spec.withAWS(region: membership.region) { aws in
      var pods: [String: Int] = [:]
      for type in types.sorted() {
        pods[type] = try await aws.maxPods(instanceType: type, settings: settings).value
      }
      return pods
    }
  }
}

extension Fleet.Member {
  /// Adds the host's instance metadata to `probe`, or the reason why it cannot be read.
  ///
  /// The metadata service answers on the host only, so that other hosts need a forward. It gives
  /// everybody the instance's credentials, so that no other user may reach the forward.
  func addInstance(to probe: inout ProbeResult, _ eks: EKSSpec) async throws {
    do {
      var options = AWSContext.Options()
      options.metadata.allowsVersion1 = eks.instanceMetadata == .any
      options.socket = try await transport.privateForward(to: "169.254.169.254", port: 80)
      // The operator's own settings do not apply to other hosts.
      let environment = options.socket == nil ? ProcessInfo.processInfo.environment : [:]
      probe.facts.instance = try await AWSContext.with(options, environment: environment) {
        try await InstanceIdentity($0.metadata)
      }
    } catch let failure as Failure {
      probe.instanceProblem = [failure.what, failure.why].compactMap(\.self)
        .joined(separator: ": ")
    }
  }
}

extension EKSMembership {
  /// Whether it does not contradict the cluster, region and endpoint of the spec.
  func fits(_ spec: EKSSpec) -> Bool {
    (spec.cluster ?? cluster) == cluster && (spec.region ?? region) == region
      && (spec.endpoint ?? endpoint) == endpoint
  }
}

extension MaxPods.Settings {
  /// Converts the spec's setting for the VPC CNI.
  package init(_ addresses: EKSSpec.PodAddresses) {
    self.init(
      prefixDelegation: addresses == .prefixes || addresses == .customPrefixes,
      customNetworking: addresses == .customSecondary || addresses == .customPrefixes
    )
  }
}
