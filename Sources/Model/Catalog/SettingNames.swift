// SPDX-License-Identifier: Apache-2.0

package import Values

/// The flags, fields or feature gates that a component accepts, in all supported minors.
package enum SettingNames: Sendable, Hashable {
  case flags(KubernetesComponent)
  /// etcd's flags by etcd minor version, as of its last patch release.
  case etcdFlags
  /// Configuration fields, with dots between levels.
  case fields(ConfigKind)
  /// Feature gates, which all Kubernetes components share.
  case featureGates

  /// Why a setting does not exist in a minor.
  package enum MissingReason: Sendable, Equatable {
    /// This minor is the first without the setting.
    case removed(in: Minor)
    case added(in: Minor)
    /// No minor of the catalog has the setting.
    case unknown(nearest: String?)
  }

  /// Returns why `minor` lacks the setting; nil if it has the setting or, without a minor, if any
  /// minor has it.
  package func absence(of name: String, at minor: Minor?) -> MissingReason? {
    guard let record = table.records[name] else {
      let names = minor.map(table.names(at:)) ?? Set(table.records.keys)
      return .unknown(nearest: NearestSpelling.of(name, among: names))
    }
    guard let minor else { return nil }
    if let last = record.last, last < minor {
      return .removed(in: Minor(last.major, last.minor + 1))
    }
    if let first = record.first, minor < first { return .added(in: first) }
    return nil
  }

  /// Whether the catalog lists all names for `minor`; if not, an unknown name may still be valid.
  package func areComplete(at minor: Minor) -> Bool {
    switch self {
    case .flags, .fields: Catalog.standard.supported.contains(minor)
    case .etcdFlags: (Minor(3, 2)...Minor(3, 7)).contains(minor)
    // The gates of 1.37 are from its command reference, which omits stable and deprecated gates.
    case .featureGates: (Minor(1, 20)...Minor(1, 36)).contains(minor)
    }
  }

  /// Returns the names that `minor` has.
  package func all(at minor: Minor) -> Set<String> { table.names(at: minor) }

  /// Whether the field has fields of its own, rather than a scalar or user-defined keys.
  package func isStructure(_ field: String) -> Bool {
    table.records.keys.contains { $0.hasPrefix("\(field).") }
  }

  var table: AvailabilityTable {
    switch self {
    case .flags(.apiServer): .apiServer
    case .flags(.controllerManager): .controllerManager
    case .flags(.scheduler): .scheduler
    case .flags(.kubelet): .kubelet
    case .flags(.proxy): .proxy
    case .etcdFlags: .etcd
    case .fields(.kubelet): .kubeletFields
    case .fields(.kubeProxy): .proxyFields
    case .fields(.scheduler): .schedulerFields
    case .fields(.crio): .crioKeys
    case .featureGates: .featureGates
    }
  }
}

extension Catalog {
  /// Returns the only value that components of `minor` accept for a feature gate; nil if both work.
  package func lockedValue(ofGate gate: String, at minor: Minor) -> Bool? {
    [true, false].first { AvailabilityTable.lockedFeatureGates.has("\(gate)=\($0)", at: minor) }
  }
}
