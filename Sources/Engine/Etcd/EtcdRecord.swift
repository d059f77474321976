// SPDX-License-Identifier: Apache-2.0

package import Components
package import Spec
import Values

/// What the state folder keeps about etcd's members.
package struct EtcdRecord: Sendable, Equatable, Codable {
  /// etcd's initial cluster on each host, by host name.
  package var initialClusters: [String: EtcdInitialCluster]
  /// Whether the members ever formed a cluster, which must not be replaced by an empty one.
  package var isFormed: Bool
  /// The folders of data that `kubewright adopt` found outside of /var/lib/etcd, by host name; nil
  /// if there are none.
  package var adoptedData: [String: String]?
  /// Hosts that an unfinished run was to add, and that may have no vote yet; nil if there are none.
  package var learners: [String]?
  /// The release of Kubernetes that used the data at the end of the last run, if it is known.
  var release: KubernetesVersion?
  /// True from a restore until the other members have joined the restored one; else nil.
  var isRestoring: Bool?

  /// Existing state folders have these keys.
  private enum CodingKeys: String, CodingKey {
    case initialClusters = "entrances"
    case isFormed
    case adoptedData
    case learners
    case release
    case isRestoring
  }

  package init(
    initialClusters: [String: EtcdInitialCluster] = [:],
    isFormed: Bool = false,
    adoptedData: [String: String]? = nil
  ) {
    self.initialClusters = initialClusters
    self.isFormed = isFormed
    self.adoptedData = adoptedData
  }

  /// The record after a restore has made the data on `host`: the others join it as new members.
  package static func restored(on host: HostSpec) -> Self {
    var record = Self(initialClusters: [host.name: .restored(on: host)], isFormed: true)
    record.isRestoring = true
    return record
  }

  /// Returns the folder that still has the data of the member on `host`, as far as the record tells.
  ///
  /// A member that joined again has new data, and the folder may have the former.
  func adoptedData(of host: String) -> String? {
    guard isFormed, initialClusters.isEmpty || initialClusters[host]?.state == .new else {
      return nil
    }
    return adoptedData?[host]
  }

  /// Records that hosts hold no data any more, so that `up` may create the cluster again.
  ///
  /// With `all`, hosts that left the spec do not count either.
  package mutating func forget(_ hosts: [String], all: Bool) {
    // Before the first `up` after `adopt`, no member is on record, and the others still have data.
    let isAdopted = initialClusters.isEmpty
    initialClusters = all ? [:] : initialClusters.filter { !hosts.contains($0.key) }
    isFormed = isFormed && !all && (isAdopted || !initialClusters.isEmpty)
  }
}
