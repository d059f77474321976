// SPDX-License-Identifier: Apache-2.0

import Facts
package import Resources
package import Spec
import Values

/// Prepares the operating system of a host for Kubernetes.
package enum SystemPreparation: Component {
  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    var resources =
      BinaryMount.resources(context) + bootScript(context)
      + names(context)
      + HostPackages.packages(context) + networkd(context)
    if context.host.system.hasKubectl {
      resources.append(try context.binary("kubectl", reason: "For the host's administrator."))
    }
    if context.isWorker, context.host.system.swap == .disable {
      resources.append(
        .swap(SwapOff(reason: "The kubelet's memory limits hold only without swap."))
      )
    }
    if context.isWorker {
      resources +=
        modules(context) + sysctls(for: context.cluster.network).map(Resource.sysctl)
        + detachedMounts(context.facts)
    }
    return resources.staged(.prepare)
  }

  /// Returns the entries for all host names and aliases, both in /etc/hosts and in the template
  /// that cloud-init regenerates it from at each boot.
  private static func names(_ context: HostContext) -> [Resource] {
    var names = context.shared.names
    var aliases = context.host.system.hostAliases.map {
      "\($0.ip) \($0.hostnames.joined(separator: " "))"
    }
    aliases += EtcdServers.hostLines(context)
    // EKS nodes find each other by the DNS names of their VPC.
    let lines = (context.eks == nil ? names.lines : []) + aliases
    guard !lines.isEmpty else { return [] }
    if !aliases.isEmpty {
      names = ManagedBlock(path: names.path, label: names.label, lines: lines, reason: names.reason)
    }
    guard let path = context.facts.hostsTemplate else { return [.block(names)] }
    let template = ManagedBlock(
      path: path,
      label: names.label,
      lines: names.lines,
      reason: "cloud-init writes /etc/hosts from this file at each boot."
    )
    return [.block(names), .block(template)]
  }

  /// Removes the user data's boot script when an operator takes over an EKS worker.
  ///
  /// Otherwise the next boot would apply the spec of the user data again.
  private static func bootScript(_ context: HostContext) -> [Resource] {
    guard context.eks != nil, !context.isBoot else { return [] }
    return [
      .absence(
        AbsentFile(
          path: HostScript.bootScript,
          ours: "of user data: it would apply its old spec at the next boot",
          reason:
            "User data installed this script, which applies the spec of that time at every boot; it would undo "
            + "later changes by `up`."
        )
      )
    ]
  }

  /// Keeps systemd-networkd from deleting pod routes when it restarts, for example after an update.
  ///
  /// Source: networkd.conf(5), ManageForeignRoutes.
  private static func networkd(_ context: HostContext) -> [Resource] {
    guard context.facts.paths.contains("/run/systemd/netif/state") else { return [] }
    return [
      .file(
        File(
          path: "/etc/systemd/networkd.conf.d/80-kubewright.conf",
          text: """
            # Written by kubewright.
            [Network]
            ManageForeignRoutes=no
            ManageForeignRoutingPolicyRules=no

            """,
          reason: "systemd-networkd leaves the routes of pods alone when it starts again."
        )
      )
    ]
  }

  // MARK: Kernel

  private static func modules(_ context: HostContext) -> [Resource] {
    let overlay = Resource.kernelModule(
      KernelModule(
        name: "overlay",
        shownBy: "/sys/module/overlay",
        reason: "Containers' root file systems are overlays."
      )
    )
    // Docker can use other storage drivers if the kernel has no overlays.
    var modules = context.host.runtime.engine == .docker ? [] : [overlay]
    modules += [
      .kernelModule(
        KernelModule(
          name: "br_netfilter",
          shownBy: "/proc/sys/net/bridge",
          reason: "Services work between pods of one bridge only if its traffic passes iptables."
        )
      )
    ]
    if context.cluster.network.proxyMode == .ipvs {
      modules += ["ip_vs", "ip_vs_rr"].map {
        .kernelModule(
          KernelModule(
            name: $0,
            shownBy: "/sys/module/\($0)",
            reason: "kube-proxy's mode ipvs needs it."
          )
        )
      }
    }
    return modules + conntrackTable(context.cluster.network)
  }

  /// Sets the size of the connection tracking table, if the spec has one.
  ///
  /// It is an option of the kernel module, because changing the size later has crashed kernels.
  private static func conntrackTable(_ network: NetworkSpec) -> [Resource] {
    guard let buckets = network.conntrackBuckets else { return [] }
    return [
      .file(
        File(
          path: Layout.conntrackOptions,
          text: "# Written by kubewright.\noptions nf_conntrack hashsize=\(buckets)\n",
          reason: "Sets the size of the connection tracking table when its kernel module loads."
        )
      ),
      .kernelModule(
        KernelModule(
          name: "nf_conntrack",
          shownBy: "/proc/sys/net/netfilter/nf_conntrack_max",
          reason: "Services are tracked connections; its options give the table's size."
        )
      ),
    ]
  }

  /// Only the kernel of RHEL 7 has this setting.
  ///
  /// Source: cri-o internal/config/node/node_linux.go; cri-o/cri-o#4210.
  private static func detachedMounts(_ facts: HostFacts) -> [Resource] {
    guard facts.kernel.hasPrefix("3.10.") else { return [] }
    let reason = "Pods' mounts can be removed while other containers see them; CRI-O demands it."
    return [
      .sysctl(Sysctl(key: "fs.may_detach_mounts", value: "1", optional: true, reason: reason))
    ]
  }

  /// Returns the kernel settings of a worker.
  package static func sysctls(for network: NetworkSpec) -> [Sysctl] {
    NodeSysctl.all(for: network).map {
      Sysctl(key: $0.key, value: $0.value, optional: $0.isOptional, reason: $0.reason)
    }
  }
}
