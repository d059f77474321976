// SPDX-License-Identifier: Apache-2.0

import Values

/// The keys under `spec.network`.
enum NetworkModel {
  static let network: Field<ClusterSpec> = .group(
    "network",
    "The cluster's networks.",
    .defaulted(
      "podCIDR",
      \.network.podCIDRs,
      .perFamily(.network(example: "10.244.0.0/16")),
      change: .limited(
        "A network that lacks a node's subnet, other IP families, or any change with "
          + "Calico; make a new cluster."
      )
    ) {
      "The addresses of pods."
    },
    .defaulted(
      "serviceCIDR",
      \.network.serviceCIDRs,
      .perFamily(.network(example: "10.96.0.0/16")),
      change: .limited(
        "Another first address, other IP families, or a network that lacks a service or"
          + " the ServiceCIDR `kubernetes`."
      )
    ) {
      "The addresses of services. The first is the API's, the tenth is the DNS server's."
    },
    .defaulted(
      "nodePrefix",
      \.network.nodePrefixes,
      .perFamily(.integer(8...126)),
      change: .needsNewCluster
    ) {
      "The prefix length of each node's pod subnet: 24 has room for 254 pods. With IPv6 it is 64 "
        + "by default."
    },
    .defaulted(
      "nodePorts",
      \.network.nodePorts,
      .portRange,
      change: .limited("A range that lacks the port of a service; change that service first.")
    ) { "The ports for NodePort services." },
    .defaulted("dnsDomain", \.network.dnsDomain, .dnsDomain, change: .needsNewCluster) {
      "The DNS domain of services."
    },
    .defaulted(
      "trustedSources",
      \.network.trustedSources,
      .distinct(.network(example: "192.0.2.8/32")),
      change: .applied
    ) {
      "Networks outside the cluster that may connect to pods, cluster IPs and the ports that only "
        + "the cluster reaches, such as those of your monitoring. On hosts without a firewall, that "
        + "includes VXLAN."
    },
    .defaulted("clusterPorts", \.network.clusterPorts, .distinct(.clusterPort), change: .applied) {
      "Further ports that only hosts, pods and `trustedSources` reach; firewalls open them."
    },
    .defaulted("podFirewall", \.network.hasPodFirewall, .bool, change: .applied) {
      "Whether only pods, nodes and `trustedSources` may connect to the addresses of pods and to "
        + "cluster IPs. Published ports stay open. Without it, workers with a preset or your own pod "
        + "network, and those of EKS, forward all traffic."
    },
    .defaulted("allowCloudMetadata", \.network.allowsCloudMetadata, .bool, change: .applied) {
      "Whether pods may reach a cloud's metadata service, which has the node's credentials and "
        + "user data. Pods with `hostNetwork` always may."
    },
    .optional(
      "mtu",
      \.network.mtu,
      .integer(1280...9216, example: 1400),
      absent: "derived from each node's interface",
      change: .keptByPods
    ) {
      "The MTU of pods, with `bridge` or `flannel`. Lower it if large packets between nodes are "
        + "lost."
    },
    .group(
      "cni",
      "The pod network.",
      .defaulted(
        "type",
        \.network.cni,
        Choices.cni,
        change: .limited(
          "Another pod network; make a new cluster. A preset can [replace its own "
            + "chart](presets.md), and the reverse."
        )
      ) { "The pod network to install." },
      .defaulted(
        "backend",
        \.network.flannelBackend,
        Choices.flannelBackend,
        change: .limited(
          "To or from `wireguard`; make a new cluster.",
          otherwise: .deferred(
            "Pods on different nodes may not reach each other until all nodes have changed."
              + " They keep their MTU, and a previous tunnel listens, until `kubewright reboot`."
          )
        )
      ) {
        "How flannel sends packets between nodes. Other types do not use it."
      }
    ),
    .optional(
      "policy",
      \.writtenPolicy,
      Choices.policyEngine,
      absent: "`kube-router` where it can run; see [existing clusters]"
        + "(settings.md#defaults-of-existing-clusters)",
      change: .applied
    ) {
      "What enforces NetworkPolicy with `bridge` or `flannel`."
    },
    .group(
      "proxy",
      "kube-proxy, which forwards connections to services.",
      .defaulted("mode", \.network.proxyMode, Choices.proxyMode, change: .applied) {
        "The mode of kube-proxy."
      },
      .defaulted(
        "conntrack",
        \.network.conntrack,
        Choices.conntrackOwner,
        change: .deferred(
          "A table that kube-proxy has sized keeps that size until `kubewright reboot`."
        )
      ) {
        "What sets the size of the kernel's conntrack table."
      },
      .optional(
        "conntrackBuckets",
        \.network.conntrackBuckets,
        .integer(1024...4_194_304, example: 32768),
        absent: "the kernel's default",
        change: .deferred("The loaded module keeps its size until `kubewright reboot`.")
      ) { "Buckets of the conntrack table, set when its kernel module loads." },
      SettingsModel.proxyConfig
    ),
    SettingsModel.httpProxy
  )
}
