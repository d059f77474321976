// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Finds system-wide settings of a host that break the cluster's components.
struct SystemConflicts {
  let cluster: ClusterSpec
  let host: ProbedHost

  var conflicts: [Conflict] {
    let single = [proxy, cgroupDriver, apiPort, sysctlPatterns, ownReboots].compactMap(\.self)
    return single + noexecMounts + otherBackends + laterSysctls
  }

  private var system: SystemSettings { host.facts.system ?? SystemSettings() }

  private var cgroupDriver: Conflict? {
    let driver = CgroupDriver.name(on: host.spec, facts: host.facts)
    guard host.isWorker, host.spec.namesCgroupDriver, driver != CgroupDriver.systemd.rawValue
    else { return nil }
    return Conflict(
      .doubtful,
      "gets the cgroup driver \(driver), although the spec names systemd",
      why: "it has cgroup version 1, or its containers already use that driver",
      remedy: "remove the driver from its settings"
    )
  }

  private var apiPort: Conflict? {
    let ports = host.facts.listening.filter { $0.binary == APIServer.name }.map(\.port)
    guard host.spec.roles.contains(.controlPlane), let port = ports.first,
      !ports.contains(cluster.controlPlane.port)
    else { return nil }
    return Conflict(
      .doubtful,
      "its API server moves from port \(port) to \(cluster.controlPlane.port)",
      why: "nodes lose API access until `up` has changed them too, and users need new kubeconfigs",
      remedy: "set controlPlane.apiPort to \(port) to keep it"
    )
  }

  /// Source: systemd/systemd#14589.
  private var sysctlPatterns: Conflict? {
    let patterns = host.spec.system.sysctls.keys.filter { $0.contains("*") }.sorted()
    guard !patterns.isEmpty, host.facts.systemdVersion < 245 else { return nil }
    return Conflict(
      .doubtful,
      "systemd \(host.facts.systemdVersion) does not set \(patterns.joined(separator: ", "))",
      why: "patterns need systemd 245, so new interfaces lack the value, and a reboot can lose it",
      remedy: "name each interface in system.sysctls, or `default` for new ones"
    )
  }

  /// Source: flatcar/locksmith, locksmithctl/daemon.go.
  private var ownReboots: Conflict? {
    guard system.rebootsItself == true else { return nil }
    return Conflict(
      .doubtful,
      "reboots by itself after each update of Flatcar",
      why: "locksmithd drains no node, and does not wait for other hosts",
      remedy: "run `sudo systemctl mask --now locksmithd` there, and use "
        + "`kubewright reboot --if-needed`"
    )
  }

  // MARK: Proxy

  private var proxy: Conflict? {
    guard let exceptions = system.proxyExceptions.map(NoProxy.init) else { return nil }
    let machines = peers.filter { !exceptions.covers(host: $0) }
    // API servers also connect to pod and service addresses, for webhooks and metrics-server.
    let networks =
      host.spec.roles.contains(.controlPlane)
      ? (cluster.network.podCIDRs.all + cluster.network.serviceCIDRs.all).filter {
        !exceptions.covers($0)
      } : []
    var others: [String] = networks.map(\.description)
    if let name = EtcdServers.usedName(on: host.spec, in: cluster), !exceptions.covers(host: name) {
      others.append(name)
    }
    guard !machines.isEmpty || !others.isEmpty else { return nil }
    var seen: Set<String> = []
    let entries = (machines.map(subnet(of:)) + others).filter {
      seen.insert($0).inserted
    }
    return Conflict(
      machines.isEmpty ? .doubtful : .fatal,
      "its services would send traffic inside the cluster to a proxy",
      why: "systemd sets HTTPS_PROXY for all services (`systemctl show-environment`)",
      remedy: "add \(entries.joined(separator: ",")) to NO_PROXY in DefaultEnvironment of "
        + "/etc/systemd/system.conf or its drop-in, and run `systemctl daemon-reload`"
    )
  }

  /// The addresses and names of the cluster's hosts to which this host's services connect.
  ///
  /// An externally managed control plane is not included, because it may be reachable only by
  /// proxy.
  private var peers: [String] {
    let roles = host.spec.roles
    if roles.contains(.controlPlane) { return cluster.hosts.map(\.nodeIP.description) }
    let members = roles.contains(.etcd) ? cluster.hosts(with: .etcd).map(\.nodeIP.description) : []
    let asksEndpoint =
      host.isWorker && !cluster.balancesLocally && !cluster.hosts(with: .controlPlane).isEmpty
    return members + (asksEndpoint ? [cluster.apiAddress.host] : [])
  }

  /// Returns the host's subnet that contains `peer`, or else `peer` itself.
  ///
  /// A subnet keeps the suggested NO_PROXY short, and also covers hosts that are added later.
  private func subnet(of peer: String) -> String {
    guard let address = IPAddress(peer) else { return peer }
    return host.facts.subnets?.first { $0.contains(address) }?.description ?? peer
  }

  // MARK: Mounts

  private var noexecMounts: [Conflict] {
    let directories = [SystemSettings.binaries] + (host.isWorker ? [SystemSettings.plugins] : [])
    return directories.compactMap { directory in
      system.noexecMounts[directory].map { point in
        Conflict(
          .fatal,
          "cannot run binaries in \(directory)",
          why: "\(point) is mounted with noexec",
          remedy: "run `\(Shell.command(["mount", "-o", "remount,exec", point]))`, and remove the "
            + "option from /etc/fstab"
        )
      }
    }
  }

  // MARK: Packet filters

  private var otherBackends: [Conflict] {
    // Kubewright does not know the pod addresses of a pod network that the user installs.
    guard cluster.network.cni != .none else { return [] }
    return system.droppingChains.sorted { $0.key < $1.key }.compactMap { binary, chains in
      let family: IPAddress.Family = binary.hasPrefix("ip6") ? .ipv6 : .ipv4
      guard let pods = cluster.network.podCIDRs.all.first(where: { $0.family == family }),
        !system.acceptedSources.contains(where: { $0.includes(pods) })
      else { return nil }
      let blocksPods = host.isWorker && chains.contains("FORWARD")
      // This is only a warning, because rules that Kubewright does not read may open the ports.
      let blocksPorts = host.isNew && chains.contains("INPUT")
      guard blocksPods || blocksPorts else { return nil }
      let rules = ["-s", "-d"].map { "`\(binary) -I FORWARD \($0) \(pods) -j ACCEPT`" }
      let steps =
        (blocksPods ? ["run " + rules.joined(separator: " and ")] : [])
        + (blocksPorts ? ["open the cluster's ports with \(binary)"] : [])
      return Conflict(
        blocksPods ? .fatal : .doubtful,
        "the rules of \(binary) drop traffic of the cluster",
        why: "the host's iptables uses the other backend, whose rules cannot accept it",
        remedy: steps.joined(separator: ", and ") + ", now and at each boot"
      )
    }
  }

  // MARK: Kernel settings

  /// The conflicts with files that override Kubewright's sysctls at boot, or when they are
  /// reloaded.
  ///
  /// Source: sysctl.d(5); sysctl(8) reads /etc/sysctl.conf last.
  private var laterSysctls: [Conflict] {
    guard host.isWorker else { return [] }
    // The `fs.` sysctls are inotify limits, and different values do not break the node.
    let needed = SystemPreparation.sysctls(for: cluster.network).filter { !$0.key.hasPrefix("fs.") }
    return host.setup.settings.compactMap { found in
      guard let wanted = needed.first(where: { $0.key == found.key }), wanted.value != found.value
      else { return nil }
      let isReadAtBoot = found.file.hasPrefix("/etc/sysctl.d/") && found.file > wanted.dropInPath
      guard isReadAtBoot || found.file == "/etc/sysctl.conf" else { return nil }
      return Conflict(
        .doubtful,
        "\(found.file) sets \(found.key) to \(found.value), and a node needs \(wanted.value)",
        why: "the node breaks "
          + (isReadAtBoot
            ? "at its next boot" : "when somebody runs `sysctl -p` or `sysctl --system`"),
        remedy: "remove that line"
      )
    }
  }
}
