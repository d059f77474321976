// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Manifests
import Spec
import Values

/// Finds network problems that prevent an adoption.
struct NetworkBlockers {
  let cluster: ExistingCluster

  private var network: ExistingNetwork { ExistingNetwork(cluster: cluster) }

  func all(_ spec: ClusterSpec) -> [Failure] { networkFaults(spec) + localProxyFaults(spec) }

  private func networkFaults(_ spec: ClusterSpec) -> [Failure] {
    guard let podNetworks = network.podNetworks else {
      return [
        Failure.blocker(
          nil,
          "the control plane has no pod network configured",
          cluster.isByHand
            ? "set --cluster-cidr of kube-controller-manager first"
            : "set it first, as `networking` in kubeadm's configuration"
        )
      ]
    }
    var faults: [Failure] = []
    if spec.network.proxyMode != .none, cluster.configMap("kube-proxy", "config.conf") == nil,
      zip(cluster.hosts, spec.hosts).contains(where: { host, node in
        node.roles.contains(.worker) && host.flags(of: "kube-proxy") == nil
      })
    {
      faults.append(
        Failure.blocker(
          nil,
          "some nodes run without kube-proxy",
          "run it on all nodes first, or on none"
        )
      )
    }
    for (key, text) in [("service", network.serviceNetworks), ("pod", podNetworks)]
    where PerFamily<CIDR>(text: text) == nil {
      faults.append(
        Failure.blocker(
          nil,
          "the \(key) network \(TerminalText.escape(text)) is neither a CIDR nor a CIDR pair",
          "write it in CIDR notation; for dual stack, separate the two CIDRs with a comma"
        )
      )
    }
    return faults.isEmpty ? familyFaults(spec) : faults
  }

  /// Returns errors unless nodes, pods and Services have the same IP families in the same order.
  private func familyFaults(_ spec: ClusterSpec) -> [Failure] {
    let pods = spec.network.podCIDRs.all.map(\.family)
    let services = spec.network.serviceCIDRs.all.map(\.family)
    guard pods == services else {
      return [
        Failure.blocker(
          nil,
          "its pods have \(Self.names(pods)) addresses, and its services \(Self.names(services))",
          pods.count > services.count && pods.first == services.first
            ? "add a second network to --service-cluster-ip-range of all API servers and controller "
              + "managers first; services that exist keep their addresses"
            : "Kubewright only manages clusters where pods and services have the same IP families, in "
              + "the same order"
        )
      ]
    }
    return zip(cluster.hosts, spec.hosts).compactMap { host, node in
      let found = node.nodeIPs.all.map(\.family)
      guard found != pods else { return nil }
      return Failure.blocker(
        host,
        "its node has \(Self.names(found)) addresses, and its pods \(Self.names(pods))",
        "start its kubelet with --node-ip and an address of each family, in the order of the pod "
          + "networks"
      )
    }
  }

  private static func names(_ families: [IPAddress.Family]) -> String {
    families.map { $0 == .ipv4 ? "IPv4" : "IPv6" }.joined(separator: " and ")
  }

  /// Returns an error if pods reach the API through a localhost proxy that `up` will remove.
  ///
  /// kubespray configures Calico and Cilium that way. With one control plane, Kubewright installs
  /// no replacement for that proxy.
  private func localProxyFaults(_ spec: ClusterSpec) -> [Failure] {
    let key: String = "KUBERNETES_SERVICE_HOST"
    var users: [(String, JSONValue?)] = [
      (
        "configmap/kubernetes-services-endpoint",
        cluster.answer("kubernetes-services-endpoint")?["data"]?[key]
      )
    ]
    for set in (cluster.answer("daemonsets")?["items"]?.array ?? []).map(WorkloadView.init) {
      let variables: [JSONValue] = set.template.containers.flatMap { $0["env"]?.array ?? [] }
      let value: JSONValue? = variables.first { $0["name"] == .string(key) }?["value"]
      users.append(("daemonset/\(set.name)", value))
    }
    let names: [String] = users.filter { $0.1 == "localhost" || $0.1 == "127.0.0.1" }.map(\.0)
    guard !spec.balancesLocally, !names.isEmpty,
      cluster.hosts.contains(where: { $0.hasLocalProxy && $0.flags(of: "kube-apiserver") == nil })
    else { return [] }
    return [
      Failure.blocker(
        nil,
        """
        pods reach the API through the workers' own proxy, which will be removed: \
        \(TerminalText.words(names))
        """,
        "set \(key) there to \(spec.apiAddress.host), and restart these pods in kube-system first"
      )
    ]
  }
}
