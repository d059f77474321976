// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Resources
package import Spec
package import Values

/// Checks hosts before anything changes.
///
/// It only evaluates facts, and reports all errors at once.
package enum Preflight {
  /// Returns the errors of all hosts, in the order of the spec.
  ///
  /// `instanceProblems` has the reasons why the EC2 instance of a host is unknown, by host name.
  package static func faults(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    instanceProblems: [String: String] = [:]
  ) -> [Failure] {
    var faults: [Failure] = []
    for host in cluster.hosts {
      guard let found = facts[host.name] else { continue }
      faults += Self.faults(of: host, in: cluster, facts: found)
      faults += eksFaults(
        of: host,
        in: cluster,
        facts: found,
        problem: instanceProblems[host.name]
      )
    }
    return faults + HostConflicts(cluster: cluster, facts: facts).faults
      + storageFaults(of: cluster, facts: facts)
      + VirtualIPConflicts(cluster: cluster, facts: facts).faults
  }

  /// Returns what users should know about their hosts before they agree to a plan.
  package static func warnings(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    hosts: [HostState] = [],
    manifests: [String: [ManifestEntry]] = [:]
  ) -> [String] {
    [podNetworkWarning, containerdWarning, oldContainerdWarning, kernelWarning]
      .compactMap { $0(cluster, facts) } + HostConflicts(cluster: cluster, facts: facts).warnings
      + DiscardedSettings.warnings(of: hosts, facts: facts, manifests: manifests)
  }

  private static func faults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    var faults: [Failure] = []
    func fault(_ what: String, why: String? = nil, remedy: String) {
      faults.append(Failure(.preflight, host: host.name, what, why: why, remedy: remedy))
    }
    if facts.initSystem != "systemd" || facts.systemdVersion < 219 {
      fault(
        "needs systemd 219 or newer as process 1",
        why: "found \(facts.initSystem) \(facts.systemdVersion)",
        remedy: "use a host that boots with systemd"
      )
    }
    if let owner = facts.manifestCluster, owner != cluster.name {
      fault(
        "belongs to the cluster '\(owner)' already",
        why: "its manifest says so",
        remedy: "reset the host with that cluster's spec first"
      )
    }
    if facts.manifestCluster == nil, !facts.foreign.isEmpty {
      fault(
        "has a cluster that Kubewright did not install",
        why: facts.foreign.joined(separator: ", "),
        remedy:
          "`kubewright adopt` takes over a cluster of kubeadm, or one made by hand; remove another one "
          + "with its own tool first, and delete these paths if they stay"
      )
    }
    for address in host.nodeIPs.all
    where address != .unspecified && !facts.addresses.isEmpty && !facts.addresses.contains(address)
    {
      fault(
        "does not have its nodeIP \(address)",
        why: "its addresses are " + facts.addresses.map(\.description).joined(separator: ", "),
        remedy: "correct nodeIP in the spec, or give the host that address"
      )
    }
    if cluster.network.hasIPv6, case .advertised(let interface)? = facts.ipv6Route {
      fault(
        "would lose its default route for IPv6",
        why: "a router advertises it on \(TerminalText.escape(interface)), and the kernel ignores "
          + "advertisements on hosts that forward packets",
        remedy:
          "set net.ipv6.conf.\(TerminalText.escape(interface)).accept_ra=2, now and for each boot"
      )
    }
    if abs(facts.clockSkewSeconds) > maximumClockSkew {
      fault(
        "its clock is \(abs(facts.clockSkewSeconds)) s "
          + (facts.clockSkewSeconds > 0 ? "ahead of" : "behind") + " this machine's",
        remedy: "set both clocks (chronyc makestep): new certificates are not valid in the past"
      )
    }
    faults += profileFaults(of: host, in: cluster, facts: facts)
    faults += proxyFaults(of: host, in: cluster, facts: facts)
    faults += filterFaults(of: host, in: cluster, facts: facts)
    if let fault = LocalLoadBalancer.fault(of: host, in: cluster, facts: facts) {
      faults.append(fault)
    }
    if let fault = spaceFault(of: host, facts: facts) { faults.append(fault) }
    faults += runtimeFaults(of: host, in: cluster, facts: facts)
    faults += registryFaults(of: host, in: cluster, facts: facts)
    if facts.manifestCluster == nil {
      for service in cluster.services(on: host) {
        for holder in facts.listening where service.ports.contains(holder.port) {
          fault(
            "port \(holder.port) (\(service.program)) is in use",
            why: holder.program.isEmpty ? nil : "by \(holder.program)",
            remedy: "stop the program that uses the port"
          )
        }
      }
    }
    return faults
  }

  /// Returns an error if the host's disk is too full for a change.
  package static func spaceFault(of host: HostSpec, facts: HostFacts) -> Failure? {
    let needed = host.profile(by: facts) == .eos ? minimumFreeInMemoryMiB : minimumFreeMiB
    guard facts.freeMiB < needed else { return nil }
    return Failure(
      .preflight,
      host: host.name,
      "has too little space: \(facts.freeMiB) MiB free under /var/lib, \(needed) needed",
      remedy: "free some disk space"
    )
  }

  /// Seconds that a host's clock may differ from the operator's.
  package static let maximumClockSkew = 60

  /// MiB of disk space for binaries, images and a new etcd.
  package static let minimumFreeMiB = 1024

  /// The same for a root file system in memory, if binaries and etcd's data are on flash.
  package static let minimumFreeInMemoryMiB = 256
}
