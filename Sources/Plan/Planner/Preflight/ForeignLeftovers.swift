// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

/// Finds what other installers and pod networks have left behind on a host.
struct ForeignLeftovers {
  let cluster: ClusterSpec
  let host: ProbedHost

  var conflicts: [Conflict] {
    [networkFiles, interfaces, dropIns, socket, policy].compactMap(\.self)
  }

  /// The name prefixes that pod networks and node-local DNS give their interfaces.
  private static let podInterfaces = [
    "cni0", "flannel", "cilium_", "lxc_health", "cali", "vxlan.calico", "vxlan-v6.calico",
    "wireguard.cali", "weave", "kube-bridge", "kube-dummy-if", "antrea-", "ovn0", "nodelocaldns",
    NetworkSpec.tunnelInterface,
  ]

  static func isOfPodNetwork(_ interface: String?) -> Bool {
    // Calico uses the kernel's own tunl0.
    interface == "tunl0" || podInterfaces.contains { interface?.hasPrefix($0) == true }
  }

  private var installsNetwork: Bool { cluster.network.cni != .none }

  /// The conflict if the runtime would use another pod network's CNI configuration.
  ///
  /// Runtimes use the first file in alphabetical order.
  private var networkFiles: Conflict? {
    guard host.isWorker, installsNetwork || host.isNew else { return nil }
    let paths = CNIDirectory.rivals(
      among: host.setup.cniFiles,
      on: host.spec,
      in: cluster,
      isMember: !host.isNew
    )
    guard !paths.isEmpty else { return nil }
    return Conflict(
      installsNetwork ? .fatal : .doubtful,
      "has the configuration of another pod network",
      why: "the runtime uses the first file in the directory, and finds "
        + paths.joined(separator: ", "),
      remedy: "unless the cluster is to use that network (network.cni.type: none), run "
        + "`\(Shell.command(["rm"] + paths))`"
    )
  }

  private var interfaces: Conflict? {
    guard host.isNew, host.isWorker, installsNetwork else { return nil }
    let names = Set(
      host.setup.networks.compactMap { use -> String? in
        guard case .address = use.kind, Self.isOfPodNetwork(use.interface) else { return nil }
        return use.interface
      }
    ).sorted()
    guard !names.isEmpty else { return nil }
    return Conflict(
      .fatal,
      "has interfaces of another pod network: \(names.joined(separator: ", "))",
      why: "their addresses, routes and rules would capture pod traffic",
      remedy: "remove that network's software, and reboot the host"
    )
  }

  private var dropIns: Conflict? {
    // The host's own containerd may be started with any command line.
    let directories = cluster.services(on: host.spec)
      .filter { $0.binary != Containerd.name || UpstreamContainerd.isUsed(on: host.spec) }
      .map { "\($0.unit).d" }
    // Kubewright overrides the file of kubeadm's package.
    let paths = host.setup.dropIns.filter { path in
      !Probe.kubeadmSettings.contains(path)
        && path.split(separator: "/").contains { directories.contains(String($0)) }
    }
    guard !paths.isEmpty else { return nil }
    return Conflict(
      // On a running node this is only a warning, because the drop-in may repeat the cluster's
      // settings.
      host.isNew ? .fatal : .doubtful,
      "has drop-ins that replace the command of a service",
      why: "it would not start with the cluster's settings",
      remedy: "run `\(Shell.command(["rm"] + paths))`"
    )
  }

  private var policy: Conflict? {
    guard host.isNew, host.isWorker, cluster.network.podNetwork == nil, host.setup.dropsForwarded,
      !cluster.network.hasPodFirewall
    else { return nil }
    return Conflict(
      .doubtful,
      "`up` changes the policy of the iptables chain FORWARD to ACCEPT",
      why: "without the pod firewall, Kubewright has no rules for the traffic of this pod network",
      remedy: "set `network.podFirewall: true`"
    )
  }

  private var socket: Conflict? {
    guard host.isWorker, host.spec.runtime.engine == .containerd,
      host.setup.containerdKeys.contains("grpc.address")
    else { return nil }
    return Conflict(
      .fatal,
      "its containerd listens on a socket other than /run/containerd/containerd.sock",
      why: "its current clients would lose their containers",
      remedy: "remove grpc.address from /etc/containerd/config.toml, and point them to that socket"
    )
  }
}
