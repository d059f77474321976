// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// Packages with the commands that Kubernetes, the container runtime or our own scripts call on a
/// host.
///
/// Not included are util-linux and kmod, which every host has; ebtables and tc, which only kubenet
/// calls; ethtool, which no kubelet calls (pkg/kubelet/dockershim/network of 1.11 and 1.23); and
/// the helpers of file systems, which only pods with such volumes need.
enum HostPackages {
  private struct RequiredTool {
    var name: String
    var reason: String
  }

  /// Returns the packages, even if the host already has them.
  ///
  /// Otherwise the next run would remove the packages that the first one installed.
  static func packages(_ context: HostContext) -> [Resource] {
    guard let manager = context.packageManager else { return [] }
    let tools: [RequiredTool] = called(context)
    let packages: [Resource] = tools.map { tool in
      .package(
        Package(
          name: manager.package(of: tool.name),
          manager: manager.rawValue,
          reason: tool.reason
        )
      )
    }
    guard context.facts.hasExtraModules, tools.contains(where: { $0.name == "iptables" })
    else { return packages }
    var modules = Package(
      name: "kernel-modules-extra",
      manager: manager.rawValue,
      reason: "Has the kernel's modules for bridges and iptables."
    )
    modules.kernelModule = "br_netfilter"
    return [.package(modules)] + packages
  }

  private static func called(_ context: HostContext) -> [RequiredTool] {
    let network = context.cluster.network
    var tools: [RequiredTool] = []
    func add(_ name: String, _ reason: String) {
      tools.append(RequiredTool(name: name, reason: reason))
    }
    if PodRoutes.isNeeded(context) { add("ip", "The network script calls `ip`.") }
    if context.isWorker || PodRoutes.filters(context) {
      add("iptables", "kube-proxy, portmap and the network script call `iptables`.")
    }
    guard context.isWorker else { return tools }
    if Catalog.standard.has(.conntrackBinary, at: context.minor) {
      add("conntrack", "kube-proxy calls `conntrack`.")
    }
    // Debian's installer leaves this package out of small systems; other distributions always have
    // it.
    if context.packageManager == .apt {
      add("ca-certificates", "The container runtime checks registries with its CAs.")
    }
    if network.proxyMode == .ipvs {
      add("ipset", "kube-proxy's mode ipvs calls `ipset`.")
    } else if KubeRouter.runs(context) {
      add("ipset", "kube-router calls `ipset`.")
    }
    if network.proxyMode == .nftables { add("nft", "kube-proxy's mode nftables calls `nft`.") }
    if forwardsBySocat(context) { add("socat", "Port forwards to pods need `socat`.") }
    return tools
  }

  /// Whether the runtime needs socat for port forwards.
  ///
  /// containerd needs it before 1.4, which no distribution has any more.
  ///
  /// Source: containerd/cri PR #1470; kubernetes pkg/kubelet/dockershim/docker_streaming_others.go of
  /// 1.23, which cri-dockerd took over.
  private static func forwardsBySocat(_ context: HostContext) -> Bool {
    switch context.host.runtime.engine {
    case .docker: true
    case .crio: Catalog.standard.has(.crioSocat, at: context.crioMinor)
    case .containerd: false
    }
  }
}

extension PackageManager {
  /// Returns the name of the package that provides a command in this package manager's
  /// distributions.
  ///
  /// If there is no package `iptables`, iptables-nft provides the name (Fedora 34, RHEL 9, Amazon
  /// Linux 2023).
  fileprivate func package(of tool: String) -> String {
    switch tool {
    case "ip": [.apt, .zypper].contains(self) ? "iproute2" : "iproute"
    case "conntrack": self == .apt ? "conntrack" : "conntrack-tools"
    case "nft": "nftables"
    default: tool
    }
  }
}
