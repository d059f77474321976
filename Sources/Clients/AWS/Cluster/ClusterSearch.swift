// SPDX-License-Identifier: Apache-2.0

import Values

/// Discovers a cluster and collects the findings.
struct ClusterSearch {
  let known: ClusterDiscovery.Known
  let context: AWSContext
  private(set) var findings: [ClusterDiscovery.Finding] = []

  mutating func run() async throws -> ClusterDiscovery {
    let region = try await context.region()
    note("region", region.value.name, region.source)
    let instance = try await self.instance()
    if let instance { note(instance) }

    let (name, described) = try await cluster(region.value, instance)
    guard let endpoint = known.endpoint ?? described?.endpoint,
      let encoded = known.certificateAuthority ?? described?.certificateAuthority
    else {
      throw Failure(
        .preflight,
        "the cluster \(name) has no endpoint yet",
        why: "its status is \(described?.status ?? "unknown")",
        remedy: "wait until `aws eks describe-cluster --name \(name)` shows the status ACTIVE"
      )
    }
    let authority = try CertificateAuthority.pem(encoded)
    let api = "eks:DescribeCluster"
    note("endpoint", endpoint, known.endpoint == nil ? api : "given")
    note(
      "certificateAuthority",
      "sha256:\(Digest(of: authority))",
      known.certificateAuthority == nil ? api : "given"
    )
    if let described { note(described, source: api) }

    let network = known.serviceNetwork ?? described?.serviceCIDR
    let networkSource = known.serviceNetwork == nil ? api : "given"
    if let network { note("serviceCIDR", network.description, networkSource) }
    if let dns = dns(network, networkSource, instance) {
      note("clusterDNS", dns.address.description, dns.source)
    }
    try await noteNodeName(instance, region.value)

    return ClusterDiscovery(
      cluster: name,
      region: region.value,
      endpoint: endpoint,
      certificateAuthority: authority,
      version: described?.version,
      serviceNetwork: network,
      remoteNodeNetworks: described?.remoteNodeNetworks,
      findings: findings
    )
  }

  /// Returns this instance.
  ///
  /// Returns nil if this machine is not an EC2 instance, or if its metadata is unavailable and not
  /// needed.
  private mutating func instance() async throws -> InstanceFacts? {
    do {
      return try await context.instance()
    } catch let failure as Failure where failure.kind == .preflight && known.cluster != nil {
      let problem = failure.what + (failure.why.map { ": \($0)" } ?? "")
      findings.append(.init(name: "instanceID", problem: problem, source: "instance metadata"))
      return nil
    }
  }

  private mutating func note(_ name: String, _ value: String?, _ source: String) {
    if let value { findings.append(.init(name: name, value: value, source: source)) }
  }

  private mutating func note(_ instance: InstanceFacts) {
    let source = "instance metadata"
    note("instanceID", instance.instanceID, source)
    note("instanceType", instance.instanceType, source)
    note("availabilityZone", instance.zone, source)
    note("address", instance.address?.description, source)
    note("ipv6Address", instance.ipv6Address?.description, source)
    note("providerID", instance.providerID, "the zone and the instance's id")
  }

  private mutating func note(_ cluster: EKS.Cluster, source: String) {
    note("status", cluster.status, source)
    note("version", cluster.version?.description, source)
    note("authenticationMode", cluster.authenticationMode, source)
  }

  /// Returns the cluster's name, and its description unless all values are known.
  private mutating func cluster(
    _ region: Region,
    _ instance: InstanceFacts?
  ) async throws -> (String, EKS.Cluster?) {
    let name: String
    if let given = known.cluster {
      name = given
      note("cluster", name, "given")
    } else {
      let found = try await clusterOfTag(region, instance)
      name = found.value
      note("cluster", name, found.source)
    }
    if known.endpoint != nil, known.certificateAuthority != nil { return (name, nil) }
    do {
      return (name, try await context.eks(region).cluster(name))
    } catch let error as ServiceError where error.reason == .notFound {
      throw await missing(name, region, error)
    }
  }

  /// Returns the cluster named by the instance's tag `kubernetes.io/cluster/NAME`.
  private func clusterOfTag(
    _ region: Region,
    _ instance: InstanceFacts?
  ) async throws -> SourcedValue<String> {
    guard let instance else {
      let names = (try? await context.eks(region).clusters()) ?? []
      throw Failure(
        .preflight,
        "the cluster is not set, and this machine is not an EC2 instance with a cluster tag",
        why: names.isEmpty ? nil : "the clusters in \(region) are \(names.joined(separator: ", "))",
        remedy: "name the cluster: --cluster NAME, or spec.controlPlane.eks.cluster"
      )
    }
    let tags = try await context.ec2(region).instance(instance.instanceID)?.tags ?? [:]
    let names = ClusterTag.clusters(in: tags)
    guard let name = names.first, names.count == 1 else {
      throw Failure(
        .preflight,
        names.isEmpty
          ? "the instance \(instance.instanceID) has no tag kubernetes.io/cluster/NAME"
          : "the instance \(instance.instanceID) is tagged for more than one cluster",
        why: names.isEmpty ? nil : names.joined(separator: ", "),
        remedy: "name the cluster, or give the instance one tag: kubernetes.io/cluster/NAME=owned"
      )
    }
    return SourcedValue(name, "the instance's tags (ec2:DescribeInstances)")
  }

  private func missing(_ name: String, _ region: Region, _ error: ServiceError) async -> Failure {
    var failure = error.failure
    failure.what = "there is no cluster \(name) in \(region)"
    guard let names = try? await context.eks(region).clusters() else { return failure }
    failure.why =
      names.isEmpty
      ? "\(region) has no clusters"
      : "the clusters in \(region) are \(names.joined(separator: ", "))"
    let near = NearestSpelling.of(name, among: names).map { "did you mean \($0)? " } ?? ""
    failure.remedy = near + "check the name and the region (\(region))"
    return failure
  }

  private func dns(
    _ network: CIDR?,
    _ source: String,
    _ instance: InstanceFacts?
  ) -> ClusterDNS? {
    if let network { return ClusterDNS(serviceNetwork: network, source: source) }
    guard let address = instance?.address else { return nil }
    return ClusterDNS(host: address, vpcNetworks: instance?.vpcNetworks ?? [])
  }

  /// Records the node name: EC2's private DNS name, or the host name in metadata if EC2 refuses the
  /// request.
  ///
  /// EKS maps nodes to system:node:{{EC2PrivateDNSName}}. The node authorizer rejects other names.
  private mutating func noteNodeName(_ instance: InstanceFacts?, _ region: Region) async throws {
    guard let instance else { return }
    let hostname = instance.localHostname.map(Self.firstName)
    let source = "instance metadata (local-hostname)"
    // If the spec gives the endpoint and the CA, and the host name is EC2's default, skip the EC2
    // request that each node would otherwise make.
    if known.endpoint != nil, known.certificateAuthority != nil, let hostname,
      PrivateDNSName.isDefault(hostname, in: region.name)
    {
      return note("nodeName", hostname, source)
    }
    do {
      let found = try await context.ec2(region).instance(instance.instanceID)
      if let name = found?.privateDNSName, !name.isEmpty {
        return note("nodeName", name, "ec2:DescribeInstances (privateDnsName)")
      }
    } catch let error as ServiceError where error.reason == .accessDenied {
      guard hostname != nil else { throw error.failure }
    }
    note("nodeName", hostname, source)
  }

  /// With several domains in the DHCP options, local-hostname has several names, separated by
  /// spaces.
  private static func firstName(_ text: String) -> String {
    text.split(separator: " ").first.map(String.init) ?? text
  }
}

/// A value and its source.
package struct SourcedValue<Value: Sendable & Equatable>: Sendable, Equatable {
  package let value: Value
  package let source: String

  package init(_ value: Value, _ source: String) {
    self.value = value
    self.source = source
  }
}
