// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
package import Spec
package import Values

/// Checks that machines outside AWS can become hybrid nodes.
package enum HybridChecks {
  /// Returns an error for each hybrid node outside the networks from which its cluster accepts
  /// nodes.
  ///
  /// The control plane has no route to such a node, so logs and `kubectl exec` would fail.
  package static func hybridFaults(
    cluster: ClusterSpec,
    membership: EKSMembership
  ) -> [Failure] {
    guard cluster.isHybrid, !membership.isIPv6, let networks = membership.remoteNodeNetworks else {
      return []
    }
    let known = networks.map(\.description)
    return cluster.hosts.compactMap { host in
      guard !networks.contains(where: { $0.contains(host.nodeIP) }) else { return nil }
      return Failure(
        .preflight,
        host: host.name,
        "its address \(host.nodeIP) is not in a remote node network of the cluster "
          + membership.cluster,
        why: known.isEmpty
          ? "the cluster has none" : "its networks are \(known.joined(separator: ", "))",
        remedy: "add the host's network, and routes to it in the VPC:\n"
          + Shell.command([
            "aws", "eks", "update-cluster-config", "--name", membership.cluster,
            "--region", membership.region, "--remote-network-config",
            "remoteNodeNetworks=[{cidrs=[\((known + ["NETWORK"]).joined(separator: ","))]}]",
          ])
      )
    }
  }

  /// Returns an error for each host that should get its credentials from AWS Systems Manager, but
  /// is not registered there in the cluster's region.
  package static func registrationFaults(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    membership: EKSMembership
  ) -> [Failure] {
    guard let hybrid = cluster.controlPlane.eks?.hybrid, hybrid.usesSystemsManager else {
      return []
    }
    let region = membership.region
    let role = hybrid.roleARN.split(separator: "/", maxSplits: 1).last.map(String.init) ?? ""
    let activation = [
      "aws", "ssm", "create-activation", "--iam-role", role, "--registration-limit",
      "\(cluster.hosts.count)", "--region", region,
    ]
    return cluster.hosts.compactMap { host in
      guard let found = facts[host.name], found.managedInstance?.region != region else {
        return nil
      }
      // On Ubuntu, AWS installs the agent as a snap.
      let (agent, unit) =
        found.osID == "ubuntu"
        ? (
          "/snap/amazon-ssm-agent/current/amazon-ssm-agent",
          "snap.amazon-ssm-agent.amazon-ssm-agent"
        )
        : ("amazon-ssm-agent", "amazon-ssm-agent")
      let commands = [
        activation, [agent, "-register", "-code", "CODE", "-id", "ID", "-region", region],
        ["systemctl", "restart", unit],
      ]
      return Failure(
        .preflight,
        host: host.name,
        found.managedInstance.map {
          "is registered in AWS Systems Manager in \($0.region), but the cluster is in \(region)"
        } ?? "is not registered in AWS Systems Manager",
        why: "a hybrid node without a certificate gets its AWS credentials there",
        remedy: "create an activation, and register the host as root with its code and ID:\n"
          + commands.map { Shell.command($0) }.joined(separator: "\n")
      )
    }
  }
}
