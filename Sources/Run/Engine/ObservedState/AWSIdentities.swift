// SPDX-License-Identifier: Apache-2.0

import AWS
import Facts
import Spec
import Values

/// The AWS identities of the operator and the hosts.
struct AWSIdentities: Sendable, Equatable {
  /// The operator's identity; nil if AWS was not asked.
  var caller: CallerARN?
  /// Why EC2 did not describe some instances; nil if it was not asked.
  var unchecked: String?
  /// The hosts whose node name comes from instance metadata, although it has a custom domain.
  var unnamed: [String] = []

  var nameWarning: Failure? {
    guard !unnamed.isEmpty else { return nil }
    return Failure(
      .preflight,
      "EKS may reject the node names of: \(unnamed.joined(separator: ", "))",
      why: "the VPC has its own DHCP domain, and EC2 did not return their private DNS names: "
        + (unchecked ?? ""),
      remedy: "allow ec2:DescribeInstances; a subnet without NAT needs the VPC endpoint ec2"
    )
  }

  /// Returns all known identities as one line.
  func summary(of cluster: ClusterSpec, facts: [String: HostFacts]) -> String? {
    var hosts: [String: [String]] = [:]
    for host in cluster.hosts {
      let ofInstance = facts[host.name]?.instance?.profile?.roleARN
      guard let role = cluster.controlPlane.eks?.hybrid?.roleARN ?? ofInstance else { continue }
      hosts[role, default: []].append(host.name)
    }
    let roles = hosts.sorted { $0.key < $1.key }.map { role, names in
      "\(names.prefix(3).joined(separator: ", "))\(names.count > 3 ? " and \(names.count - 3) more" : "")"
        + (names.count == 1 ? " is \(role)" : " are \(role)")
    }
    let all = (caller.map { ["you are \($0)"] } ?? []) + roles
    return all.isEmpty ? nil : "AWS identities: " + all.joined(separator: "; ")
  }
}

extension AWSIdentities {
  /// Adds the instances' names and tags from EC2 to `facts`, and finds the operator's identity.
  ///
  /// EKS names a node after EC2's private DNS name. The name in the instance metadata differs if
  /// the VPC has its own domain. If the spec describes the whole cluster, EC2 is queried only in
  /// that case. If EC2 does not answer, the name comes from an earlier run, or else from the
  /// metadata.
  ///
  /// - Throws: `Failure`, except for missing permission or if the spec describes the cluster.
  init(
    _ spec: EKSSpec,
    completing facts: inout [String: HostFacts],
    recorded: [String: HostFacts]
  ) async throws {
    let instances = facts.compactMapValues(\.instance)
    let unusual = instances.filter { !PrivateDNSName.isDefault($1.hostname, in: $1.region) }
    facts.keepNodeNames(of: recorded)
    self.init()
    let isDescribed = spec.endpoint != nil && spec.certificateAuthority != nil
    if isDescribed, unusual.isEmpty { return }
    var known: [EC2.Instance] = []
    do {
      (known, self) = try await Self.ask(
        spec,
        about: instances.values.sorted { $0.id < $1.id },
        naming: Set(unusual.values.map(\.id))
      )
    } catch let failure as Failure where isDescribed {
      unchecked = failure.description
    }
    for (host, instance) in instances.sorted(by: { $0.key < $1.key }) {
      let described = known.first { $0.id == instance.id }
      facts[host]?.instance?.tags = described?.tags
      if let name = described?.privateDNSName, InstanceIdentity.isHostname(name) {
        facts[host]?.instance?.hostname = name
      } else if !PrivateDNSName.isDefault(
        facts[host]?.instance?.hostname ?? "",
        in: instance.region
      ) {
        unnamed.append(host)
      }
    }
  }

  private static func ask(
    _ spec: EKSSpec,
    about instances: [InstanceIdentity],
    naming awaited: Set<String>
  ) async throws -> ([EC2.Instance], AWSIdentities) {
    try await spec.withAWS(region: instances.map(\.region).min()) { aws in
      async let caller = try? aws.caller()
      do {
        let ec2 = try aws.ec2(try await aws.region().value)
        let known = try await ec2.instances(instances.map(\.id), naming: awaited)
        let unchecked = "EC2 cannot find the instance"
        return (known, AWSIdentities(caller: await caller, unchecked: unchecked))
      } catch let error as ServiceError where error.reason == .accessDenied {
        let failure = await aws.named(error).failure
        return ([], AWSIdentities(caller: await caller, unchecked: failure.description))
      }
    }
  }
}
