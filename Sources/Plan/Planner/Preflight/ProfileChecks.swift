// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Checks that hosts have the tools and storage that their profile needs.
enum ProfileChecks {
  /// Returns the errors of a host that does not meet the needs of its profile.
  static func profileFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    guard host.profile(by: facts) == .eos else {
      return facts.packageManager == nil ? missing(of: host, in: cluster, facts: facts) : []
    }
    var faults = missing(of: host, in: cluster, facts: facts)
    if cluster.network.isDualStack {
      faults.append(
        fault(
          host,
          "is a switch, which cannot join a dual-stack cluster",
          why: "Kubewright routes only IPv4 or IPv6 pods on Arista EOS",
          remedy: "give all hosts one address, or replace the switch by another host"
        )
      )
    }
    guard let flash = facts.flash else {
      return faults + [
        fault(
          host,
          "has no /mnt/flash, where the profile eos stores files that must survive a reload",
          remedy: "set the host's profile to generic, or mount its flash there"
        )
      ]
    }
    if flash.needsImage, flash.home == nil, facts.tools["mke2fs"] == nil {
      faults.append(
        fault(
          host,
          "has no `mke2fs` command: Kubewright keeps its files in an ext4 image on flash",
          why: "/mnt/flash uses \(flash.fileSystem), which lacks file owners and links",
          remedy: "install e2fsprogs there, or mount a Linux file system at "
            + "\(FlashImage.mountPoint) at the start of /mnt/flash/rc.eos"
        )
      )
    }
    if facts.isInVRF == true {
      faults.append(
        fault(
          host,
          "its SSH login is in a VRF, and Kubewright cannot leave it",
          why: "the services run in the default VRF, and the switch has no `nsenter` command",
          remedy: "install nsenter there, or set ssh.address to an address in the default VRF"
        )
      )
    }
    return faults
  }

  /// Returns an error for each missing tool that Kubewright cannot install.
  private static func missing(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    var named: Set<String> = []
    return host.requiredBinaries(in: cluster, on: facts).compactMap { binary, need in
      guard facts.tools[binary] == nil, named.insert(binary).inserted else { return nil }
      return fault(
        host,
        "has no command `\(binary)`: \(need)",
        why:
          "Kubewright installs no packages there: the host has no package manager, or loses packages at a reload",
        remedy: "install \(binary) there"
      )
    }
  }

  /// Returns an error if pods need local volumes, but no worker keeps its disk across reboots.
  static func storageFaults(of cluster: ClusterSpec, facts: [String: HostFacts]) -> [Failure] {
    guard cluster.addons.storage == .localPath, cluster.manages(.addons),
      cluster.hosts(with: .worker).allSatisfy({ $0.losesDisk(by: facts[$0.name]) })
    else { return [] }
    return [
      Failure(
        .preflight,
        "no worker has persistent storage for local-path volumes",
        why: "every worker runs EOS, which loses its file system at each reload",
        remedy: "add a worker that is not a switch, or remove spec.addons.storage"
      )
    ]
  }

  /// Returns an error if the host's kernel does not support the mode of kube-proxy.
  static func proxyFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    guard host.roles.contains(.worker), !facts.awaitsExtraModules else { return [] }
    guard !facts.lacksForProxy.contains("br_netfilter") else {
      return [
        fault(
          host,
          "its kernel has no module br_netfilter",
          why: "without it, services do not work between pods of the same host",
          remedy: "install it for the running kernel; look for a package with modules-extra in "
            + "its name"
        )
      ]
    }
    let mode = cluster.network.proxyMode
    var why: String?
    // The userspace mode uses iptables too.
    if facts.lacksForProxy.contains(mode == .userspace ? "iptables" : mode.rawValue) {
      why = "a test on the host failed"
    }
    if mode == .nftables, let kernel = facts.kernelVersion, kernel < (5, 13) {
      why = "the kernel is \(facts.kernel), and kube-proxy needs 5.13 or later"
    }
    guard let why else { return [] }
    let others = ProxyMode.allCases.filter {
      ![mode, .userspace, .none].contains($0) && !facts.lacksForProxy.contains($0.rawValue)
    }
    return [
      fault(
        host,
        "its kernel does not support kube-proxy's mode \(mode.rawValue)",
        why: why,
        remedy: "load the kernel modules of this mode, or set spec.network.proxy.mode to one of: "
          + others.map(\.rawValue).joined(separator: ", ")
      )
    ]
  }

  /// Returns an error if the host's kernel does not support flannel's backend.
  static func backendFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    guard host.roles.contains(.worker), cluster.network.cni == .flannel,
      cluster.network.flannelBackend == .wireguard, facts.lacksForProxy.contains("wireguard")
    else { return [] }
    return [
      fault(
        host,
        "its kernel has no module wireguard",
        why: "spec.network.cni.backend needs it",
        remedy: "install it for the running kernel; Linux 5.6 and later include it"
      )
    ]
  }

  private static func fault(
    _ host: HostSpec,
    _ what: String,
    why: String? = nil,
    remedy: String
  ) -> Failure {
    Failure(.preflight, host: host.name, what, why: why, remedy: remedy)
  }
}
