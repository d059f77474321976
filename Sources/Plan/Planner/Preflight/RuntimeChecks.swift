// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import Spec
import Values

/// Checks that hosts can run their kubelet and container runtime.
enum RuntimeChecks {
  /// Returns the errors of a worker that does not meet the needs of its runtime and handlers.
  static func runtimeFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    guard host.roles.contains(.worker) else { return [] }
    return kubeletFaults(of: host, at: cluster.kubernetes.version.minor, facts: facts)
      + ContainerdChecks.faults(of: host, in: cluster, facts: facts)
      + crioFaults(of: host, in: cluster, facts: facts) + runcFaults(of: host, facts: facts)
      + HandlerRequirements(host, in: cluster, facts: facts).faults
      + storageFaults(of: host, facts: facts)
  }

  /// Returns the errors of a host that the kubelet of `minor` does not support.
  private static func kubeletFaults(
    of host: HostSpec,
    at minor: Minor,
    facts: HostFacts
  ) -> [Failure] {
    guard facts.cgroup == .v2, let first = Catalog.standard.record(of: .cgroupV2)?.first,
      minor < first
    else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "uses cgroup version 2, which Kubernetes \(minor) does not support",
        remedy:
          "boot it with systemd.unified_cgroup_hierarchy=0 on the kernel command line, or set "
          + "kubernetes.version to a release of \(first) or later"
      )
    ]
  }

  /// Returns an error if the runtime's storage is on XFS with `ftype=0`, as older CentOS 7 created
  /// it.
  ///
  /// On such a file system, overlayfs shows deleted files again, and runtimes reject or corrupt
  /// images.
  private static func storageFaults(of host: HostSpec, facts: HostFacts) -> [Failure] {
    let runtime = host.runtime
    let isCRIO = runtime.engine == .crio
    if isCRIO, runtime.crio?.storageDriver ?? .overlay != .overlay { return [] }
    let directory = host.imageDirectory(by: facts)
    guard facts.withoutFileTypes?.contains(directory) == true else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "the file system of \(directory) does not support overlays",
        why: "it is XFS with ftype=0, without file types in directories",
        remedy: "mount a file system there that was created with mkfs.xfs -n ftype=1 or mkfs.ext4"
          + (isCRIO ? ", or set runtime.crio.storageDriver to vfs" : "")
      )
    ]
  }

  /// Returns an error if a new node would get a runc that starts no container on its kernel.
  private static func runcFaults(of host: HostSpec, facts: HostFacts) -> [Failure] {
    guard host.runtime.engine == .crio, host.runtime.crio?.source != .host,
      let build = facts.rhel7KernelBuild, build < Catalog.oldestRHEL7KernelForRunc,
      !facts.paths.contains("/var/lib/kubelet/pods")
    else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "its kernel is too old for the runc that comes with CRI-O",
        why:
          "runc needs 3.10.0-\(Catalog.oldestRHEL7KernelForRunc) of CentOS 7.5, not 3.10.0-\(build)",
        remedy: "run `yum update kernel` on the host, and reboot it"
      )
    ]
  }

  private static func crioFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    let crio = host.runtime.crio ?? CRIOSpec()
    guard host.runtime.engine == .crio, crio.source == .host else { return [] }
    let hasRuntime = facts.tools["runc"] != nil || facts.tools["crun"] != nil
    let minor: Minor = host.runtime.version ?? cluster.kubernetes.version.minor
    let needed: [String] =
      ["crio", "conmon"] + (Catalog.standard.has(.crioPinns, at: minor) ? ["pinns"] : [])
    let missing = needed.filter { facts.tools[$0] == nil } + (hasRuntime ? [] : ["runc or crun"])
    guard !missing.isEmpty else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "has no \(missing.joined(separator: ", no ")) in PATH",
        why: "runtime.crio.source is host, so Kubewright does not install it",
        remedy: "install it on the host, or set runtime.crio.source to repository or distribution"
      )
    ]
  }
}
