// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Components
package import Facts
import Resources
package import Spec
package import Values

/// Checks that hosts can join their EKS cluster.
package enum EKSChecks {
  /// Returns the errors of hosts that cannot join any cluster.
  static func instanceFaults(_ observedState: ObservedState) -> [Failure] {
    observedState.cluster.hosts.flatMap { host in
      observedState.facts[host.name].map {
        faults(
          of: host,
          in: observedState.cluster,
          facts: $0,
          problem: observedState.machines?.instanceProblems[host.name]
        )
      } ?? []
    }
  }

  /// Returns the errors of hosts that cannot join this cluster.
  static func clusterFaults(_ observedState: ObservedState) -> [Failure] {
    guard let membership = observedState.eks else { return [] }
    let cluster = observedState.cluster
    let facts = observedState.facts
    return TagChecks.tags(
      cluster: cluster,
      facts: facts,
      membership: membership,
      unchecked: observedState.eksCluster?.undescribed
    ).faults
      + familyFaults(cluster: cluster, facts: facts, membership: membership)
      + HybridChecks.hybridFaults(cluster: cluster, membership: membership)
      + HybridChecks.registrationFaults(cluster: cluster, facts: facts, membership: membership)
  }

  /// Returns the problems with roles, tags and releases that do not prevent nodes from joining.
  package static func warnings(_ observedState: ObservedState) -> [Failure] {
    guard let membership = observedState.eks else { return [] }
    let cluster = observedState.cluster
    let facts = observedState.facts
    return eksWarnings(cluster: cluster, facts: facts)
      + TagChecks.tags(
        cluster: cluster,
        facts: facts,
        membership: membership,
        unchecked: observedState.eksCluster?.undescribed
      ).warnings
      + [releaseWarning(membership)].compactMap(\.self)
      + kernelWarnings(cluster: cluster, facts: facts)
  }

  /// Returns why a worker's changes cannot be applied; `isNode` tells whether its kubelet has run.
  static func faults(of host: HostState, in membership: EKSMembership, isNode: Bool) -> [Failure] {
    let getsKubelet = host.changes.contains {
      $0.id.kind == Binary.kind && $0.id.name.hasSuffix("/\(Kubelet.name)") && $0.action != .remove
    }
    return (isNode ? JoinedNodeChecks(host: host, membership: membership).faults : [])
      + (getsKubelet ? [newerWorkers(membership)].compactMap(\.self) : [])
  }

  private static func faults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts,
    problem: String?
  ) -> [Failure] {
    guard let eks = cluster.controlPlane.eks else { return [] }
    let missing = missingCLI(on: host, eks, facts: facts).map { [$0] } ?? []
    guard eks.hybrid == nil else { return missing }
    guard let instance = facts.instance else {
      return [
        Failure(
          .preflight,
          host: host.name,
          "cannot read its instance metadata",
          why: problem ?? "an EKS worker gets its name, address and role from there",
          remedy: "use an EC2 instance with metadata enabled; for hosts reached over SSH, set "
            + "`AllowTcpForwarding yes` in their sshd_config"
        )
      ]
    }
    var faults: [Failure] = []
    if let named = eks.region, instance.region != named {
      faults.append(
        Failure(
          .preflight,
          host: host.name,
          "is in the region \(instance.region), but the cluster is in \(named)",
          remedy: "correct spec.controlPlane.eks.region, or use an instance in the cluster's VPC"
        )
      )
    }
    faults += missing
    if let fault = tokenFault(of: host.name, instance, in: cluster) { faults.append(fault) }
    if !eks.bringsItsOwnCredentials, let fault = profileFault(of: host.name, instance) {
      faults.append(fault)
    }
    return faults
  }

  /// Returns an error if the kubelet could not read the instance's metadata.
  package static func tokenFault(
    of host: String,
    _ instance: InstanceIdentity,
    in cluster: ClusterSpec
  ) -> Failure? {
    let minor: Minor = cluster.kubernetes.version.minor
    guard instance.requiresTokens == true,
      cluster.controlPlane.eks?.readsMetadataWithoutTokens(at: minor) == true
    else { return nil }
    let first: Minor? = Catalog.standard.record(of: .cloudProviderMetadataTokens)?.first
    let allow: [String] = [
      "aws", "ec2", "modify-instance-metadata-options", "--instance-id", instance.id,
      "--http-tokens", "optional", "--region", instance.region,
    ]
    return Failure(
      .preflight,
      host: host,
      "its instance requires IMDSv2, so the kubelet of Kubernetes \(minor) would not start",
      why: "the kubelet's cloud provider reads instance metadata without tokens",
      remedy: "use Kubernetes \(first?.description ?? "") or later, or allow IMDSv1:\n"
        + Shell.command(allow)
    )
  }

  private static func missingCLI(
    on host: HostSpec,
    _ eks: EKSSpec,
    facts: HostFacts
  ) -> Failure? {
    guard case .awsCLI = eks.authenticator, facts.tools["aws"] == nil else { return nil }
    return Failure(
      .preflight,
      host: host.name,
      "has no `aws` command, which gets its tokens",
      remedy:
        "install the AWS CLI there, or set spec.controlPlane.eks.authenticator to another value"
    )
  }

  /// Returns an error for each host whose address does not have the IP family of the cluster's
  /// nodes.
  package static func familyFaults(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    membership: EKSMembership
  ) -> [Failure] {
    let name = membership.cluster
    if cluster.isHybrid {
      guard membership.isIPv6 else { return [] }
      return [
        Failure(
          .preflight,
          "hybrid nodes cannot join the cluster \(name), which has IPv6 addresses",
          why: "EKS accepts hybrid nodes only in clusters with IPv4 addresses",
          remedy: "use another cluster; a cluster's IP family cannot change"
        )
      ]
    }
    let family = membership.isIPv6 ? "IPv6" : "IPv4"
    return cluster.hosts.compactMap { host in
      guard let instance = facts[host.name]?.instance else { return nil }
      let isWritten = host.nodeIP != .unspecified
      let address = isWritten ? host.nodeIP : instance.address
      guard (address.family == .ipv6) != membership.isIPv6 else { return nil }
      return Failure(
        .preflight,
        host: host.name,
        isWritten
          ? "its nodeIP \(address) is not an \(family) address"
          : "its instance has no \(family) address",
        why: "the nodes of the cluster \(name) have \(family) addresses",
        remedy: isWritten
          ? "remove nodeIP from the spec: the instance metadata has the right address"
          : "assign an address to its first interface, whose subnet needs an IPv6 network:\n"
            + "aws ec2 assign-ipv6-addresses --ipv6-address-count 1 --network-interface-id ID"
            + " --region \(instance.region)"
      )
    }
  }

  /// Returns warnings about instances that can join the cluster anyway.
  package static func eksWarnings(cluster: ClusterSpec, facts: [String: HostFacts]) -> [Failure] {
    guard cluster.controlPlane.eks?.bringsItsOwnCredentials == true else { return [] }
    return cluster.hosts.compactMap { host in
      (facts[host.name]?.instance).flatMap { profileFault(of: host.name, $0) }
    }
  }

  /// Returns a warning if the workers' release is incompatible with the control plane's current or
  /// next release.
  package static func releaseWarning(_ membership: EKSMembership) -> Failure? {
    guard let minor = membership.version?.minor, let cluster = membership.clusterMinor else {
      return nil
    }
    if minor > cluster { return newerWorkers(membership) }
    let next = Minor(cluster.major, cluster.minor + 1)
    guard !Catalog.standard.kubelet(of: minor, worksWith: next) else { return nil }
    let end = Catalog.standard.endOfEKSSupport(for: cluster)
    return Failure(
      .preflight,
      "the workers have Kubernetes \(minor), and the cluster \(membership.cluster) has \(cluster)",
      why: "kubelets of \(minor) do not work with \(next)"
        + (end.map { ", to which EKS upgrades the cluster after \($0) at the latest" } ?? ""),
      remedy: "set kubernetes.version to a release of \(cluster) before the cluster is upgraded"
    )
  }

  /// Returns warnings with the date after which EKS accepts no kubelet that is tested with the
  /// hosts' kernels.
  package static func kernelWarnings(cluster: ClusterSpec, facts: [String: HostFacts]) -> [Failure]
  {
    let catalog = Catalog.standard
    var hosts: [Minor: [String]] = [:]
    for host in cluster.hosts {
      guard let found = facts[host.name], let kernel = found.kernelVersion,
        let kubelet = catalog.lastMinor(testedWith: Minor(kernel.major, kernel.minor))
      else { continue }
      hosts[kubelet, default: []].append("\(host.name) (\(TerminalText.escape(found.kernel)))")
    }
    return hosts.sorted { $0.key < $1.key }.compactMap { kubelet, names -> Failure? in
      guard
        let newest = catalog.minors.last(where: { catalog.kubelet(of: kubelet, worksWith: $0) }),
        let end = catalog.endOfEKSSupport(for: newest)
      else { return nil }
      return Failure(
        .preflight,
        "after \(end), EKS accepts no kubelet that is tested with the kernel of "
          + PackageChecks.list(names),
        why: "\(kubelet) is the last such kubelet; it joins clusters up to \(newest), whose "
          + "support ends on that day",
        remedy: "move the pods to workers with Amazon Linux 2023, AlmaLinux 9 or Ubuntu 24.04"
      )
    }
  }

  /// The error for workers with a newer minor than the control plane.
  package static func newerWorkers(_ membership: EKSMembership) -> Failure? {
    guard let release = membership.version, let cluster = membership.clusterMinor,
      release.minor > cluster
    else { return nil }
    return Failure(
      .preflight,
      "Kubernetes \(release) is newer than the cluster \(membership.cluster), which has \(cluster)",
      why: "a kubelet must not be newer than its API server",
      remedy: "upgrade the EKS cluster first, or set kubernetes.version to a release of \(cluster)"
    )
  }

  /// Returns an error if the instance has no AWS credentials.
  private static func profileFault(of host: String, _ instance: InstanceIdentity) -> Failure? {
    guard let profile = instance.profile, !profile.givesCredentials else { return nil }
    guard let code = profile.code else {
      let attach = [
        "aws", "ec2", "associate-iam-instance-profile", "--instance-id", instance.id,
        "--iam-instance-profile", "Name=PROFILE", "--region", instance.region,
      ]
      return Failure(
        .preflight,
        host: host,
        "its instance has no instance profile, so it has no AWS credentials",
        why: "a node uses the role of its instance to get tokens and to pull images from ECR",
        remedy:
          "attach one whose role has the policies AmazonEKSWorkerNodePolicy and"
          + " AmazonEC2ContainerRegistryReadOnly (and AmazonEKS_CNI_Policy, if aws-node has no role of"
          + " its own):\n\(Shell.command(attach))"
      )
    }
    let show = profile.name.map {
      ": " + Shell.command(["aws", "iam", "get-instance-profile", "--instance-profile-name", $0])
    }
    return Failure(
      .preflight,
      host: host,
      "its instance profile provides no credentials",
      why: "instance metadata reports for \(profile.arn ?? "it"): \(code)",
      remedy: "check that the profile has one role, and that the role's trust policy lets"
        + " ec2.amazonaws.com assume it" + (show ?? "")
    )
  }
}

extension EKSSpec {
  /// Whether kubelets of `minor` need version 1 of the instance metadata service.
  package func readsMetadataWithoutTokens(at minor: Minor) -> Bool {
    cloudProvider != .external && !Catalog.standard.has(.cloudProviderMetadataTokens, at: minor)
  }

  /// Whether the user's own credential plugin gets the tokens, with credentials that Kubewright
  /// does not know.
  fileprivate var bringsItsOwnCredentials: Bool {
    if case .program = authenticator { true } else { false }
  }
}
