// SPDX-License-Identifier: Apache-2.0

import Values

/// The state that the Amazon VPC CNI plugin leaves on a host, because `reset` stops it without a
/// cleanup.
///
/// Names, priorities and forms are from aws/amazon-vpc-cni-k8s v1.7 to v1.23
/// (pkg/networkutils/network.go, names.go, iptables_connmark.go and nftables_connmark.go,
/// cmd/routed-eni-cni-plugin/driver, cmd/aws-vpc-cni). Similar state that belongs to other software
/// is kept: rules of another form with the same priority, routing tables without a pod's rule, and
/// routes in the plugin's tables other than an interface's gateway.
enum VPCCNI {
  /// The prefixes of its iptables chains; comments identify its rules in other chains.
  static let chainPrefixes = ["AWS-SNAT-CHAIN-", "AWS-CONNMARK-CHAIN-"]

  /// Describes what `reset` removes.
  static let listing = [
    "the VPC CNI's 10-aws.conflist, plugins and records of pods, and /run/aws-node",
    "its interfaces of pods: eni and 11 hexadecimal digits, vlan.eth.N",
    "its IP rules (priorities 10, 512, 1024, 1535, 1536, 32765) and the gateways in the tables that pods' rules lead to",
    "its iptables rules in other chains, and its nftables table aws-cni",
  ]

  static let functions = Shell.library(PackageResources.vpc_cni_sh)
}
