// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
package import Spec
package import Values

/// Checks each release on an upgrade path.
package enum UpgradeChecks {
  /// Returns warnings about user-visible changes in the upgrade from `previous` to the spec's
  /// release.
  package static func upgradeWarnings(_ cluster: ClusterSpec, from previous: Minor) -> [String] {
    let wanted = cluster.kubernetes.version.minor
    func brings(_ feature: Feature) -> Bool {
      !Catalog.standard.has(feature, at: previous) && Catalog.standard.has(feature, at: wanted)
    }
    var warnings: [String] = []
    if let endpoint = cluster.controlPlane.endpoint, brings(.anonymousPaths),
      !cluster.hosts.contains(where: { $0.nodeIP.description == endpoint.host })
    {
      warnings.append(
        "API servers will answer health checks without credentials with 200, no longer with 401: if "
          + "the load balancer \(endpoint) expects 401, let it accept both first, or it will lose all "
          + "servers"
      )
    }
    if brings(.boundTokens) {
      warnings.append(
        "the tokens of pods will expire after an hour: applications with old client libraries, "
          + "which read their token only once, will then lose API access; update them first"
      )
    }
    var before = cluster
    before.kubernetes.version = KubernetesVersion(previous.major, previous.minor, 0)
    if Admission.restrictsPods(before), !Admission.restrictsPods(cluster) {
      warnings.append(
        "pods will no longer be restricted: anyone who can create them can become root on "
          + "nodes; to prevent that, set controlPlane.podSecurity to baseline"
      )
    } else if Admission.usesPodSecurityPolicy(before), !Admission.usesPodSecurityPolicy(cluster) {
      warnings.append(
        "PodSecurityPolicies will have no effect: outside of kube-system, pods with privileges will be "
          + "refused, unless you run `kubectl label namespace NAME "
          + "pod-security.kubernetes.io/enforce=privileged` first"
      )
    }
    let denial = "DenyServiceExternalIPs"
    if Admission.plugins(cluster).contains(denial), !Admission.plugins(before).contains(denial) {
      warnings.append(
        "services will get no new externalIPs; to allow them, add \(denial) to "
          + "controlPlane.disabledAdmissionPlugins"
      )
    }
    return warnings
  }

  /// Returns a warning if the upgrade from `previous` changes how workers with SELinux label volumes.
  package static func seLinuxWarnings(_ observedState: ObservedState, from previous: Minor)
    -> [String]
  {
    let wanted: Minor = (observedState.route.last ?? observedState.cluster).kubernetes.version.minor
    let workers: [String] = observedState.workers.filter {
      observedState.facts[$0]?.hasSELinux == true
    }
    guard !workers.isEmpty, !Catalog.standard.has(.seLinuxMount, at: previous),
      Catalog.standard.has(.seLinuxMount, at: wanted)
    else { return [] }
    return [
      "SELinux is enabled on \(workers.joined(separator: ", ")): pods with different SELinux labels "
        + "that share a volume on one node may stay in ContainerCreating; set "
        + "securityContext.seLinuxChangePolicy to Recursive in such pods first"
    ]
  }

  /// Returns a warning if the run creates a cluster with a release past its end of life, or upgrades
  /// to one.
  ///
  /// AWS supports EKS releases for longer.
  package static func endOfLifeWarnings(_ observedState: ObservedState, at now: Timestamp)
    -> [String]
  {
    let wanted: KubernetesVersion = (observedState.route.last ?? observedState.cluster).kubernetes
      .version
    let isNew: Bool = observedState.facts.values.allSatisfy { $0.manifestCluster == nil }
    guard !observedState.cluster.isEKS, observedState.release.map({ $0 != wanted }) ?? isNew,
      let end = ReleaseStatus(wanted).endOfLife, end <= now
    else { return [] }
    return [
      "Kubernetes \(wanted.minor) reached its end of life on \(end.description.prefix(10)), and gets "
        + "no security fixes; `kubewright versions` shows newer releases"
    ]
  }

  /// Returns an error if the members cannot safely change to the etcd binary that the plan
  /// installs.
  ///
  /// Checking the upgrade path is not enough, because a binary from a local directory may be any
  /// release.
  static func etcdFaults(_ observedState: ObservedState) -> [Failure] {
    let wanted: KubernetesVersion = Etcd.version(for: observedState.cluster)
    let faults: [Failure] = observedState.newEtcd.compactMap { etcd -> Failure? in
      let stop: KubernetesVersion? = Catalog.standard.etcdStop(from: etcd.old, to: etcd.new)
      let why: String
      if let stop {
        why = "its members must run \(stop) first"
      } else if etcd.new.minor < etcd.old.minor {
        why = "an older minor does not start with the data of a newer one"
      } else if etcd.new.minor > max(etcd.old, wanted).minor {
        why = "this plan is for \(wanted), and only a restore can undo a newer minor"
      } else {
        return nil
      }
      return Failure(
        .preflight,
        "etcd \(etcd.old) cannot be replaced by \(etcd.source), which is \(etcd.new)",
        why: why,
        remedy:
          "put etcd \(min(stop ?? wanted, wanted)) into the directory in spec.artifacts.sources, "
          + "or remove its etcd so that the next source is used"
      )
    }
    return Array(faults.prefix(1))
  }

  /// Returns why a release on the upgrade path would not work, before the first upgrade begins.
  static func routeFaults(_ observedState: ObservedState) throws -> [Failure] {
    // All probed hosts count as upgraded: a host that loses the worker role has no kubelet by then.
    var faults =
      observedState.running?.nodesLeftBehind(
        by: observedState.cluster.kubernetes.version.minor,
        workers: Set(observedState.facts.keys)
      ) ?? []
    for step in observedState.route.dropLast() {
      let release = step.kubernetes.version
      faults += observedState.cluster.rulesBroken(by: release).map { rule in
        Failure(
          .preflight,
          "the upgrade passes through \(release), which does not work with this spec",
          why: rule,
          remedy: "set kubernetes.version to a release before it and run up, then change the spec"
        )
      }
      faults += try PreflightCheck.failures(.hosts, of: observedState.with(step), for: .up)
    }
    return faults
  }
}
