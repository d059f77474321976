// SPDX-License-Identifier: Apache-2.0

import Values

/// The keys under `spec.network`.
enum NetworkModel {
  static let network: Field<ClusterSpec> = .group(
    "network",
    "The cluster's networks.",
    .defaulted("podCIDR", \.network.podCIDRs, .perFamily(.network(example: "10.244.0.0/16"))) {
      "The addresses of pods. It cannot be changed later."
    },
    .defaulted("serviceCIDR", \.network.serviceCIDRs, .perFamily(.network(example: "10.96.0.0/16")))
    {
      "The addresses of services. The first is the API's, the tenth is the DNS server's. Its "
        + "first address cannot be changed later."
    },
    .defaulted("nodePrefix", \.network.nodePrefixes, .perFamily(.integer(8...126))) {
      "The prefix length of each node's pod subnet: 24 has room for 254 pods. With IPv6 it is 64 "
        + "by default. It cannot be changed later."
    },
    .defaulted("nodePorts", \.network.nodePorts, .portRange) { "The ports for NodePort services." },
    .defaulted("dnsDomain", \.network.dnsDomain, .dnsDomain) {
      "The DNS domain of services. It cannot be changed later."
    },
    .defaulted(
      "trustedSources",
      \.network.trustedSources,
      .distinct(.network(example: "192.0.2.8/32"))
    ) {
      "Networks outside the cluster that may connect to the ports that only the cluster reaches, "
        + "such as those of your monitoring. On hosts without a firewall, that includes VXLAN."
    },
    .defaulted("clusterPorts", \.network.clusterPorts, .distinct(.clusterPort)) {
      "Further ports that only hosts, pods and `trustedSources` reach; firewalls open them."
    },
    .optional(
      "mtu",
      \.network.mtu,
      .integer(1280...9216, example: 1400),
      absent: "what fits each node's interface"
    ) {
      "The MTU of new pods, with `bridge` or `flannel`. Lower it if large packets between nodes are lost."
    },
    .group(
      "cni",
      "The pod network.",
      .defaulted("type", \.network.cni, Choices.cni) { "The pod network to install." },
      .defaulted("backend", \.network.flannelBackend, Choices.flannelBackend) {
        "How flannel sends packets between nodes. Other types do not use it."
      }
    ),
    .defaulted("policy", \.network.policy, Choices.policyEngine) {
      "What enforces NetworkPolicy with `bridge` or `flannel`."
    },
    .group(
      "proxy",
      "kube-proxy, which forwards connections to services.",
      .defaulted("mode", \.network.proxyMode, Choices.proxyMode) { "The mode of kube-proxy." },
      .defaulted("conntrack", \.network.conntrack, Choices.conntrackOwner) {
        "What sets the size of the kernel's connection table."
      },
      .optional(
        "conntrackBuckets",
        \.network.conntrackBuckets,
        .integer(1024...4_194_304, example: 32768),
        absent: "the kernel's default"
      ) { "Buckets of the connection table, set when its kernel module loads." },
      SettingsModel.proxyConfig
    ),
    SettingsModel.httpProxy
  )
}
