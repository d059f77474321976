// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec
import Values

/// Finds conditions that prevent a preset, or the user's own pod network, from working on a worker.
struct PresetConflicts {
  let cluster: ClusterSpec
  let host: ProbedHost

  var conflicts: [Conflict] {
    guard host.isWorker else { return [] }
    let needs: [Conflict?] = cluster.presets.flatMap {
      [architecture(for: $0), kernel(for: $0), types(for: $0), proxies(of: $0)]
    }
    return (needs + [unknownPorts, balancedAddresses]).compactMap(\.self)
  }

  private func architecture(for preset: Preset) -> Conflict? {
    guard preset.architectures?.contains(host.facts.architecture) == false else { return nil }
    return Conflict(
      .fatal,
      "cannot run \(preset.title)",
      why: "it has no images for \(host.facts.architecture.rawValue)",
      remedy: "use another host, or turn off \(preset.title)"
    )
  }

  /// Returns a conflict if the kernel is older than the preset requires.
  ///
  /// It is only a warning, because distributions such as RHEL backport features to old kernels.
  private func kernel(for preset: Preset) -> Conflict? {
    guard let oldest = preset.oldestKernel, let found = host.facts.kernelVersion,
      Minor(found.major, found.minor) < oldest
    else { return nil }
    return Conflict(
      .doubtful,
      "its kernel may be too old for \(preset.title)",
      why: "it needs the features of Linux \(oldest)",
      remedy: "upgrade the kernel, unless your distribution has backported them"
    )
  }

  private func types(for preset: Preset) -> Conflict? {
    guard preset.needsBTF, host.facts.system?.lacksBTF == true else { return nil }
    return Conflict(
      .doubtful,
      "its kernel has no BTF, which \(preset.title) needs",
      why: "without /sys/kernel/btf/vmlinux, new pods may get no network",
      remedy: "boot a kernel with CONFIG_DEBUG_INFO_BTF"
    )
  }

  /// Rejects a preset's default chart version on workers without BTF, even in a running cluster.
  ///
  /// The default comes from the catalog, so it can change without a spec edit, and older versions
  /// happened to work without BTF.
  static func versionFaults(_ observedState: ObservedState) -> [Failure] {
    let cluster: ClusterSpec = observedState.cluster
    guard let preset = cluster.presets.first(where: \.needsBTF), let release = preset.releases.last,
      cluster.allCharts.contains(where: { $0.name == release.name && !$0.isHandedOver }),
      !cluster.choosesVersion(of: release, in: preset)
    else { return [] }
    return cluster.hosts(with: .worker).compactMap { spec -> Failure? in
      guard let facts = observedState.facts[spec.name],
        let found = Self(cluster: cluster, host: ProbedHost(spec: spec, facts: facts)).types(
          for: preset
        )
      else { return nil }
      let remedy: String =
        "\(found.remedy), or name a version that works there in spec.charts: "
        + "{name: \(release.name), version: VERSION}"
      return Failure(.preflight, host: spec.name, found.what, why: found.why, remedy: remedy)
    }
  }

  /// Returns a conflict if firewalld rejects the packets that the preset redirects to its proxies.
  ///
  /// The preset's own rule accepts them by a packet mark, which no firewalld policy can match.
  private func proxies(of preset: Preset) -> Conflict? {
    guard host.isNew, preset.redirectsToProxies, host.facts.firewalld?.usesIPTables == false else {
      return nil
    }
    return Conflict(
      .doubtful,
      "its firewalld rejects the packets for \(preset.title)'s proxies",
      why: "policies with DNS or HTTP rules, and its Ingress and Gateway, need them",
      remedy: "to use those features, turn firewalld off"
    )
  }

  private var unknownPorts: Conflict? {
    guard host.isNew, host.facts.filtersInput, cluster.needsPodNetwork,
      cluster.network.cni == .none, cluster.network.clusterPorts.isEmpty, cluster.hosts.count > 1
    else { return nil }
    return Conflict(
      .doubtful,
      "its firewall may block your pod network",
      why: "Kubewright does not know the ports of that network",
      remedy: "list them in network.clusterPorts, such as 8472/udp"
    )
  }

  /// The conflict if the host's firewall may block LoadBalancer traffic in kube-proxy's IPVS mode.
  ///
  /// The other modes forward this traffic to pods, which Kubewright's rules allow. Opening the load
  /// balancer addresses entirely would also expose the host's own services on them.
  private var balancedAddresses: Conflict? {
    guard host.facts.filtersInput, cluster.addons.loadBalancer != nil,
      cluster.network.proxyMode == .ipvs
    else { return nil }
    return Conflict(
      .doubtful,
      "its firewall may block LoadBalancer services",
      why: "in IPVS mode, their traffic goes through the host's INPUT chain",
      remedy: "open the ports of these services, or set network.proxy.mode to iptables or nftables"
    )
  }
}
