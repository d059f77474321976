// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
package import Values

/// The admission plugins to enable in addition to the minor's defaults.
///
/// Two plugins of the CIS benchmark are not enabled; both are manual checks. With AlwaysPullImages
/// (CIS 1.2.11), every pod would depend on a registry, and preloaded images would not start.
/// EventRateLimit (CIS 1.2.9) has no limits that suit every cluster.
package enum Admission {
  /// Returns our plugins and then those of the spec, without duplicates.
  package static func plugins(_ cluster: ClusterSpec) -> [String] {
    let minor = cluster.kubernetes.version.minor
    let ours = plugins(at: minor, cluster.controlPlane.podSecurity)
    let all = ours + cluster.controlPlane.admissionPlugins.filter { !ours.contains($0) }
    return all.filter { !cluster.controlPlane.disabledAdmissionPlugins.contains($0) }
  }

  /// The plugins that are on by default, and that the spec disables.
  static func disabled(_ cluster: ClusterSpec) -> [String] {
    let usual = Catalog.standard.defaultAdmissionPlugins(at: cluster.kubernetes.version.minor)
    return cluster.controlPlane.disabledAdmissionPlugins.filter(usual.contains)
  }

  /// The plugins that Kubewright enables by itself.
  package static func plugins(at minor: Minor, _ podSecurity: PodSecurity? = nil) -> [String] {
    var plugins = ["NodeRestriction"]
    if needsPolicies(at: minor, podSecurity) { plugins.append("PodSecurityPolicy") }
    if Catalog.standard.has(.externalIPsDenied, at: minor) {
      plugins.append("DenyServiceExternalIPs")
    }
    return plugins
  }

  /// Whether pods outside of kube-system get no privileges on their node.
  package static func restrictsPods(_ cluster: ClusterSpec) -> Bool {
    usesPodSecurityPolicy(cluster) || PodSecurityDefaults.areSet(cluster)
  }

  /// Whether PodSecurityPolicy restricts pods (CIS 1.2.16 of cis-1.20).
  ///
  /// `ClusterObjects` then has the policies that pods need.
  package static func usesPodSecurityPolicy(_ cluster: ClusterSpec) -> Bool {
    plugins(cluster).contains("PodSecurityPolicy")
  }

  private static func needsPolicies(at minor: Minor, _ podSecurity: PodSecurity?) -> Bool {
    switch podSecurity {
    case .baseline, .restricted: Catalog.standard.fact(.podSecurityAPIVersion, at: minor).isEmpty
    case .privileged: false
    // By default, PodSecurityPolicy is off once PodSecurity is a default plugin. Existing 1.22
    // clusters have run without the policies, and enabling them could reject their pods.
    case nil: !Catalog.standard.defaultAdmissionPlugins(at: minor).contains("PodSecurity")
    }
  }
}
