// SPDX-License-Identifier: Apache-2.0

package import Values

/// Facts that depend on the version of Kubernetes, each with its source.
package struct Catalog: Sendable {
  package static let standard = Self()

  /// The newest release that the data covers.
  ///
  /// The tables also have the changes that pre-releases of the next minor announce.
  package var newest: KubernetesVersion { KubernetesVersion(1, 37, 3) }

  /// The newest release that has passed the conformance tests: `docs/support.md`.
  ///
  /// `init` and all examples name it.
  package var proven: KubernetesVersion { KubernetesVersion(1, 36, 3) }

  /// The minors that the data covers.
  package var supported: ClosedRange<Minor> { Minor(1, 11)...newest.minor }

  /// The minors that Kubewright installs, including the minors of the next two years.
  ///
  /// Hosts get the configuration of the newest known minor, if the binaries accept it.
  package var installable: ClosedRange<Minor> {
    supported.lowerBound...Minor(1, newest.minor.minor + 6)
  }

  /// Every supported minor, ascending.
  package var minors: [Minor] { (11...newest.minor.minor).map { Minor(1, $0) } }

  /// Whether `component` accepts `--flag` at `minor`; `flag` is written without dashes.
  package func has(flag: String, of component: KubernetesComponent, at minor: Minor) -> Bool {
    table(of: component).has(flag, at: minor)
  }

  /// Every flag that `component` accepts at `minor`, without dashes.
  package func flags(of component: KubernetesComponent, at minor: Minor) -> Set<String> {
    table(of: component).names(at: minor)
  }

  /// Returns when `--flag` was added and removed; nil if no supported minor of `component` accepts
  /// it.
  package func record(flag: String, of component: KubernetesComponent) -> VersionAvailability? {
    table(of: component).records[flag]
  }

  /// Whether the configuration kind has a field at `minor`.
  ///
  /// A dot separates levels: `authentication.x509.clientCAFile`, `runtime.conmon_cgroup`.
  package func has(field: String, of kind: ConfigKind, at minor: Minor) -> Bool {
    table(of: kind).has(field, at: minor)
  }

  /// Whether the kind has the field at `minor` and does not deprecate it.
  package func recommends(field: String, of kind: ConfigKind, at minor: Minor) -> Bool {
    guard has(field: field, of: kind, at: minor) else { return false }
    return record(field: field, of: kind)?.deprecated.map { minor < $0 } ?? true
  }

  /// Returns when a field was added and removed; nil if no supported minor has it.
  package func record(field: String, of kind: ConfigKind) -> VersionAvailability? {
    table(of: kind).records[field]
  }

  /// Whether `minor` has the feature.
  package func has(_ feature: Feature, at minor: Minor) -> Bool {
    AvailabilityTable.features.has(feature.rawValue, at: minor)
  }

  /// Returns when the feature was added and removed, with the source.
  package func record(of feature: Feature) -> VersionAvailability? {
    AvailabilityTable.features.records[feature.rawValue]
  }

  /// Returns the fact's value at `minor`; empty if it does not exist there.
  package func fact(_ key: FactKey, at minor: Minor) -> String {
    key.steps.last { Minor(1, $0.since) <= minor }?.value ?? ""
  }

  /// Returns the value that earlier versions of Kubewright used at `minor`; nil if it is the same.
  ///
  /// Caches, mirrors and bundles without internet access may have only that version.
  package func previous(_ key: FactKey, at minor: Minor) -> String? {
    previousValues(key, at: minor).first
  }

  /// Returns all values that earlier versions of Kubewright used at `minor`, newest first.
  package func previousValues(_ key: FactKey, at minor: Minor) -> [String] {
    key.steps.last { Minor(1, $0.since) <= minor }?.previous ?? []
  }

  /// Returns the fact's values at all supported minors.
  package func values(_ key: FactKey) -> [String] {
    minors.map { fact(key, at: $0) }
  }

  /// Returns the fact's value at `minor` as a release.
  package func release(_ key: FactKey, at minor: Minor) -> KubernetesVersion {
    KubernetesVersion(fact(key, at: minor)) ?? .unspecified
  }

  /// The admission plugins that the API server knows at `minor`; it refuses to start for any other.
  package func admissionPlugins(at minor: Minor) -> Set<String> {
    AvailabilityTable.admissionPlugins.names(at: minor)
  }

  /// Returns the admission plugins that `minor` enables by default.
  package func defaultAdmissionPlugins(at minor: Minor) -> Set<String> {
    AvailabilityTable.defaultAdmissionPlugins.names(at: minor)
  }

  /// Returns when an admission plugin was added and removed; nil if no supported minor has it.
  package func record(ofAdmissionPlugin plugin: String) -> VersionAvailability? {
    AvailabilityTable.admissionPlugins.records[plugin]
  }

  /// The modes of kube-proxy on Linux at `minor`; nftables needs a feature gate before
  /// `Feature.nftablesProxy`.
  package func proxyModes(at minor: Minor) -> Set<String> {
    AvailabilityTable.proxyModes.names(at: minor)
  }

  private func table(of component: KubernetesComponent) -> AvailabilityTable {
    SettingNames.flags(component).table
  }

  private func table(of kind: ConfigKind) -> AvailabilityTable { SettingNames.fields(kind).table }
}

/// The Kubernetes components whose flags the catalog has.
package enum KubernetesComponent: String, Sendable, CaseIterable, Codable {
  case apiServer = "kube-apiserver"
  case controllerManager = "kube-controller-manager"
  case scheduler = "kube-scheduler"
  case kubelet
  case proxy = "kube-proxy"
}

/// The configuration kinds whose fields the catalog knows.
package enum ConfigKind: String, Sendable, CaseIterable {
  case kubelet = "KubeletConfiguration"
  case kubeProxy = "KubeProxyConfiguration"
  /// The scheduler's configuration in version v1, which Kubernetes has from 1.25 on.
  case scheduler = "KubeSchedulerConfiguration"
  /// CRI-O silently ignores unknown keys, so a key of another version has no effect.
  ///
  /// Its minors match those of Kubernetes.
  case crio = "crio.conf"
}
