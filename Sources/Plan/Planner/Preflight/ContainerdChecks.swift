// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
package import Facts
import Resources
package import Spec
package import Values

/// Checks that workers get a containerd that supports their kubelet, and can safely switch to it.
package enum ContainerdChecks {
  static let remedy = "set runtime.containerd.source to project"

  /// Whether a new host should get upstream containerd, because its distribution's is missing or
  /// too old.
  package static func prefersProject(_ facts: HostFacts, at minor: Minor) -> Bool {
    let catalog = Catalog.standard
    guard facts.tools["dockerd"] == nil, catalog.has(.criV1, at: minor),
      Catalog.publishedArchitectures.contains(facts.architecture)
    else { return false }
    guard let own = ownRelease(facts) else {
      return facts.packageManager == nil || lacksPackage(facts)
    }
    return own < catalog.testedContainerd(at: minor)
      ?? catalog.release(.containerdMinimum, at: minor).minor
  }

  /// Whether the release that apt will install is unknown.
  package static func lacksPackageLists(_ facts: HostFacts) -> Bool {
    facts.packageManager == .apt && ownRelease(facts) == nil
  }

  private static func ownRelease(_ facts: HostFacts) -> Minor? {
    KubernetesVersion(facts.containerdVersion ?? facts.offeredContainerd ?? "")?.minor
      ?? (facts.osID == "debian" ? Catalog.containerdOfDebian[facts.osVersion] : nil)
  }

  private static func lacksPackage(_ facts: HostFacts) -> Bool {
    facts.tools["containerd"] == nil && Catalog.withoutContainerd.contains(facts.osID)
      && (facts.packageManager == .dnf || facts.packageManager == .yum)
  }

  static func faults(of host: HostSpec, in cluster: ClusterSpec, facts: HostFacts) -> [Failure] {
    let minor = cluster.kubernetes.version.minor
    guard let release = Containerd.release(on: host, in: cluster, facts: facts) else { return [] }
    let isProjects = UpstreamContainerd.isUsed(on: host)
    let whose =
      isProjects ? "the project's" : facts.containerdVersion == nil ? "its distribution's" : "its"
    func fault(_ what: String, why: String? = nil, remedy: String) -> [Failure] {
      let what = "\(whose) containerd \(release) \(what)"
      return [Failure(.preflight, host: host.name, what, why: why, remedy: remedy)]
    }
    let back = "remove runtime.containerd.source"
    if isProjects, !Catalog.publishedArchitectures.contains(facts.architecture) {
      return fault("is not published for \(facts.architecture.rawValue)", remedy: back)
    }
    if case let oldest = Catalog.standard.release(.containerdMinimum, at: minor), release < oldest {
      return fault(
        "is too old for Kubernetes \(minor)",
        why: "the kubelet needs containerd \(oldest) or later",
        remedy: "\(remedy), or install a newer containerd on the host"
      )
    }
    guard release.minor.major >= 2, let first = Catalog.standard.record(of: .criV1)?.first,
      minor < first
    else { return [] }
    return fault(
      "is too new for Kubernetes \(minor)",
      why: "containerd 2 lacks the interface that this kubelet uses",
      remedy: (isProjects ? back : "install containerd 1.7 on the host")
        + ", or set kubernetes.version to a release of \(first) or later"
    )
  }

  /// Returns the errors for hosts whose containers would not survive a change of containerd's
  /// source.
  static func sourceFaults(_ observedState: ObservedState) -> [Failure] {
    observedState.hosts.compactMap { host in
      guard let facts = observedState.facts[host.host], observedState.workers.contains(host.host),
        let change = host.changes.first(where: { $0.id == UpstreamContainerd.daemon })
      else { return nil }
      func fault(_ what: String, why: String, remedy: String) -> Failure {
        Failure(.preflight, host: host.host, what, why: why, remedy: remedy)
      }
      if change.action == .create, facts.tools["dockerd"] != nil {
        return fault(
          "has Docker, which would also switch to upstream containerd",
          why: "each Docker release is built for the containerd in Docker's packages",
          remedy: "remove Docker; or keep runtime.containerd.source at distribution for this host, "
            + "and get containerd 2 with Docker's own packages"
        )
      }
      let dropIns = (facts.setup?.dropIns ?? [])
        .filter { $0.contains("/\(RuntimeEngine.containerd.unit).d/") }
      if change.action == .create, !dropIns.isEmpty {
        return fault(
          "has drop-ins that replace the command of containerd",
          why: "the previous containerd would start again",
          remedy: "run `\(Shell.command(["rm"] + dropIns))`"
        )
      }
      let ours = observedState.cluster.containerdRelease
      if change.action == .create, let own = KubernetesVersion(facts.containerdVersion ?? ""),
        ours.minor < own.minor
      {
        return fault(
          "its containerd \(own) is newer than the \(ours) that Kubewright installs",
          why: "an older release may not read its data",
          remedy: "keep runtime.containerd.source at distribution for this host"
        )
      }
      if change.action == .update, let own = facts.system?.projectContainerd, ours.minor < own.minor
      {
        return fault(
          "its containerd \(own) cannot go back to \(ours)",
          why: "an older release may not read its data",
          remedy: "set artifacts.versions.containerd to \(own) or later"
        )
      }
      // Without the marker file, upstream containerd has never started: the change to it failed,
      // and the user may revert it.
      guard change.action == .remove, facts.paths.contains(Probe.projectContainerd) else {
        return nil
      }
      return fault(
        "cannot go back to its distribution's containerd while it is a node",
        why: "its pods need the upstream containerd binaries",
        remedy: "\(remedy) again, or run `kubewright reset --host \(host.host)` first"
          + observedState.cluster.caution(beforeResetOf: host.host)
      )
    }
  }

  /// Returns a warning if workers use their distribution's containerd, but there is no such
  /// package.
  package static func missingWarning(cluster: ClusterSpec, facts: [String: HostFacts]) -> String? {
    let hosts = cluster.hosts(with: .worker).filter { host in
      host.runtime.engine == .containerd && !UpstreamContainerd.isUsed(on: host)
        && facts[host.name].map(lacksPackage) == true
    }.map(\.name)
    guard !hosts.isEmpty else { return nil }
    return "no containerd on \(PackageChecks.list(hosts)), and RHEL and its relatives have no "
      + "package for it: \(remedy)"
  }

  /// Returns a warning if workers have an older containerd than upstream tests with this Kubernetes
  /// minor.
  static func untestedWarning(cluster: ClusterSpec, facts: [String: HostFacts]) -> String? {
    let minor = cluster.kubernetes.version.minor
    guard let oldest = Catalog.standard.testedContainerd(at: minor) else { return nil }
    let hosts = cluster.hosts(with: .worker).compactMap { host -> String? in
      guard let facts = facts[host.name],
        let release = Containerd.release(on: host, in: cluster, facts: facts),
        release.minor < oldest
      else { return nil }
      return "\(host.name) (\(release.minor))"
    }
    guard !hosts.isEmpty else { return nil }
    return "Kubernetes \(minor) is tested with containerd \(oldest) or later, and some features of "
      + "pods need that; \(remedy) on \(PackageChecks.list(hosts))"
  }
}
