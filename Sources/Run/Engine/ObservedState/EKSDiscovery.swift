// SPDX-License-Identifier: Apache-2.0

package import AWS
package import Components
import EKSDiagnosis
import Essentials
package import Facts
import PKI
import Planner
package import Spec
import Transport
import Values

/// Finds an EKS cluster, and the pod limits of its instances.
package struct EKSDiscovery: Sendable {
  let cluster: ClusterSpec
  let state: StateDirectory
  let events: EventSink

  /// Finds the cluster in the spec, in the record of an earlier run (`known`), or with AWS.
  /// - Throws: `Failure` if there is no such cluster.
  package func membership(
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
      // Reuse the service network that an earlier run may have discovered from EKS.
      let recorded = try state.eks().flatMap { previous in
        let isSame: Bool =
          previous.endpoint == endpoint || previous.authority == authority
          || TrustBundle(previous.authority).overlaps(TrustBundle(authority))
        return previous.cluster == name && isSame ? previous : nil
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
      EKSAuthority.text(of: found.certificateAuthority, keeping: try? state.eks()?.authority),
      found.serviceNetwork,
      minor: found.version,
      remote: found.remoteNodeNetworks
    )
  }

  /// Returns the cluster that the instances are tagged with.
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

  /// Returns the pod limit of each instance type, unless the spec sets one.
  /// - Throws: `Failure` if a type is unknown.
  func maxPods(of facts: [String: HostFacts], in membership: EKSMembership) async throws -> [String:
    Int]
  {
    let spec = cluster.controlPlane.eks ?? EKSSpec()
    let types = Set(facts.values.compactMap(\.instance?.type))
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
  /// Runs `body` with the host's instance metadata and role; `settings` are variables of AWS.
  ///
  /// The metadata service is reachable only from the instance, so a remote host needs an SSH
  /// forward. The service gives the instance's credentials to any caller, so other local users must
  /// not reach the forward.
  func withInstance<Result: Sendable>(
    _ eks: EKSSpec,
    settings: [String: String] = [:],
    _ body: (AWSContext) async throws -> Result
  ) async throws -> Result {
    var options = AWSContext.Options()
    options.metadata.allowsVersion1 = eks.instanceMetadata == .any
    options.usesInstanceRole = true
    options.socket = try await transport.privateForward(to: "169.254.169.254", port: 80)
    // The local AWS environment variables do not apply to a remote host's metadata service.
    let environment = options.socket == nil ? ProcessInfo.processInfo.environment : [:]
    return try await AWSContext.with(
      options,
      environment: environment.merging(settings) { $1 },
      body
    )
  }

  /// Adds the host's instance metadata to `probe`, or the reason why it cannot be read.
  func addInstance(to probe: inout ProbeResult, _ eks: EKSSpec, at minor: Minor) async throws {
    // AWS counts requests without a token for audits, so send one only where the kubelet will.
    let asksWithoutToken: Bool = eks.readsMetadataWithoutTokens(at: minor)
    do {
      var instance: InstanceIdentity = try await withInstance(eks) {
        (aws: AWSContext) async throws -> InstanceIdentity in
        var instance: InstanceIdentity = try await InstanceIdentity(aws.metadata)
        if asksWithoutToken { instance.requiresTokens = try await aws.metadata.requiresTokens() }
        return instance
      }
      if let node = JoinProbe.joinedName(in: try await output(of: JoinProbe.joinedNameScript)) {
        instance.takeNaming(from: node)
      }
      probe.facts.instance = instance
    } catch let failure as Failure {
      probe.instanceProblem = [failure.what, failure.why].compactMap(\.self)
        .joined(separator: ": ")
    }
  }
}

extension EKSMembership {
  /// Whether the membership is consistent with the cluster, region and endpoint of the spec.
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
