// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
package import Facts
import Resources
package import Spec
package import Values

/// Finds binaries and packages that a host cannot install.
package enum PackageChecks {
  /// Returns an error for each host that would change on a read-only file system.
  package static func readOnlyFaults(
    of hosts: [HostState],
    facts: [String: HostFacts]
  ) -> [Failure] {
    hosts.compactMap { host in
      facts[host.host].flatMap { readOnlyFault(of: host, facts: $0) }
    }
  }

  private static func readOnlyFault(of host: HostState, facts: HostFacts) -> Failure? {
    let directories = facts.readOnlyFolders ?? []
    let places = [("/opt", "/opt"), ("/usr/local/bin", "/usr/local")]
    let place = places.first { directory, place in
      directories.contains(directory) && (place == "/opt" || !facts.mountsBinaries)
        && host.changes.contains { $0.id.name.hasPrefix(place + "/") }
    }
    if let (_, place) = place {
      return Failure(
        .preflight,
        host: host.host,
        "cannot install binaries in \(place)",
        why: "its file system is read-only",
        remedy: "make it writable, or use another distribution"
      )
    }
    let packages = host.changes.filter { $0.id.kind == Package.kind && $0.action != .remove }
    // apt is exempt, because it can be configured to remount /usr writable during an installation.
    guard directories.contains("/usr"), !packages.isEmpty, let manager = facts.packageManager,
      manager != .apt
    else { return nil }
    let command = manager == .zypper ? "transactional-update pkg install" : "rpm-ostree install"
    let names: [String] = packages.map(\.id.name).map {
      $0 == "kernel-modules-extra" ? "\($0)-$(uname -r)" : $0
    }
    return Failure(
      .preflight,
      host: host.host,
      "cannot install packages with \(manager.rawValue)",
      why: "/usr is read-only",
      remedy: "run `\(command) \(names.joined(separator: " "))` on the host, "
        + "and restart it"
    )
  }

  static func deadRepositoryFaults(_ observedState: ObservedState) -> [Failure] {
    observedState.hosts.compactMap {
      deadRepositoryFault(of: $0, facts: observedState.facts[$0.host])
    }
  }

  /// Returns an error if a host needs packages, and yum would fail on a repository that no longer
  /// exists.
  package static func deadRepositoryFault(of host: HostState, facts: HostFacts?) -> Failure? {
    let coming = host.changes.filter { $0.action != .remove }.map(\.id)
    let packages = coming.filter { $0.kind == Package.kind }.map(\.name)
    let files = (facts?.setup?.deadRepositories ?? []).filter {
      !coming.contains(ResourceID(kind: File.kind, name: $0))
    }.map { TerminalText.escape($0) }
    guard !packages.isEmpty, !files.isEmpty else { return nil }
    let edit =
      #"/^mirrorlist=.*centos.org/d; s|^#* *baseurl=.*//mirror.centos|baseurl=https://vault.centos|"#
    return Failure(
      .preflight,
      host: host.host,
      "cannot install \(list(packages))",
      why: "the CentOS mirrors shut down in July 2024, but are still in \(list(files))",
      remedy:
        "use the CentOS Vault: on the host, run "
        + "`\(Shell.command(["sed", "-i", edit] + files))`; or replace "
        + "these files with system.files, as examples/clusters/centos-crio does"
    )
  }

  /// Returns an error for each host that would get CRI-O from a repository whose key has expired.
  package static func expiredKeyFaults(
    of hosts: [HostState],
    at now: Timestamp = .now()
  ) -> [Failure] {
    let package = ResourceID(kind: Package.kind, name: CRIO.packageName)
    return hosts.compactMap { host in
      guard host.changes.contains(where: { $0.id == package && $0.action != .remove }),
        let end = CRIOPackages.aptKeyExpiry(in: host.desired), end < now
      else { return nil }
      return Failure(
        .preflight,
        host: host.host,
        "apt cannot install CRI-O: the signing key of its repository has expired",
        why: "it was valid until \(end)",
        remedy: "replace it in runtime.crio.repository.key by the Release.key that is beside the "
          + "packages now"
      )
    }
  }

  /// Returns a warning if hosts have an older kernel than Kubernetes is tested with.
  package static func kernelWarning(
    cluster: ClusterSpec,
    facts: [String: HostFacts]
  ) -> String? {
    let minor = cluster.kubernetes.version.minor
    let oldest = Catalog.standard.release(.kernelMinimum, at: minor)
    let hosts = cluster.hosts.compactMap { host -> String? in
      guard let facts = facts[host.name], let kernel = facts.kernelVersion,
        KubernetesVersion(kernel.major, kernel.minor, 0) < oldest
      else { return nil }
      return "\(host.name) (\(TerminalText.escape(facts.kernel)))"
    }
    guard !hosts.isEmpty else { return nil }
    return
      "Kubernetes \(minor) is tested with Linux \(oldest.minor) or later; install a newer "
      + "operating system on \(list(hosts))"
  }

  /// Returns warnings about new packages and binaries that hosts may not get, or may not run.
  package static func warnings(of hosts: [HostState], facts: [String: HostFacts]) -> [String] {
    var withoutZstd: [String] = []
    var guarded: [String] = []
    for host in hosts {
      guard let found = facts[host.host] else { continue }
      let coming: [ResourceID] = host.changes.filter { $0.action != .remove }.map(\.id)
      if found.packageManager == .yum, found.osVersion.hasPrefix("7"),
        coming.contains(ResourceID(kind: Package.kind, name: "zstd"))
      {
        withoutZstd.append(host.host)
      }
      if found.paths.contains(Probe.fapolicyd), coming.contains(where: { $0.kind == Binary.kind }) {
        guarded.append(host.host)
      }
    }
    var warnings: [String] = []
    if !withoutZstd.isEmpty {
      warnings.append(
        "CentOS 7 and RHEL 7 get the package zstd from EPEL: make sure that yum has this "
          + "repository on \(list(withoutZstd))"
      )
    }
    if !guarded.isEmpty {
      warnings.append(
        "fapolicyd runs on \(list(guarded)), and by default blocks binaries that are not from "
          + "packages: allow the cluster's binaries in /etc/fapolicyd/rules.d"
      )
    }
    return warnings
  }

  /// `a, b, c and 2 more`.
  static func list(_ hosts: [String]) -> String {
    hosts.prefix(3).joined(separator: ", ")
      + (hosts.count > 3 ? " and \(hosts.count - 3) more" : "")
  }
}
