// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Spec
import Values

/// The recorded hosts whose machines may have a kubelet with a valid certificate.
struct RemovedMachines: Sendable {
  private let names: Set<String>
  private let hasData: Bool

  /// `hasData` is false for a new cluster.
  init(recordedIn record: StateRecord, hasData: Bool) {
    let removed: [String: RemovedHost] = (record.removedHosts ?? [:]).filter {
      $0.value.roles.contains(.worker) && $0.value.hasLostKeys != true
    }
    names = Set(record.hosts.filter { $0.roles.contains(.worker) }.map(\.name)).union(removed.keys)
    self.hasData = hasData
  }

  /// Returns the object that blocks those of them that `cluster` lacks; nil if it needs none.
  ///
  /// A Ready node is left out until it is gone: after a restart, its kubelet would not get past its
  /// registration, and its pods would be evicted without a drain.
  func block(in cluster: ClusterSpec, _ api: KubernetesAPI?) async throws -> ClusterObject? {
    guard RegistrationBlock.isAvailable(in: cluster) else { return nil }
    var removed: Set<String> = names.subtracting(cluster.hosts.map(\.name))
    // Data that cannot be read yet may block a host of the spec, so the plan lists the object.
    guard let api else {
      return RegistrationBlock.object(removed: removed, present: hasData ? [] : nil, in: cluster)
    }
    let live: JSONValue? = try await api.get(RegistrationBlock.path)
    let present: [String]? = live.map(RegistrationBlock.names(in:))
    if !removed.isSubset(of: present ?? []) {
      removed.subtract(try await api.nodes().filter(\.ready).map(\.name))
    }
    return RegistrationBlock.object(removed: removed, present: present, in: cluster)
  }
}

extension KubernetesAPI {
  /// Returns when each kubelet last recorded an event about its node, within the last hour.
  ///
  /// This is the only trace of a kubelet that cannot register. It records one every five minutes.
  func kubeletEvents() async throws -> [String: Timestamp] {
    let selector: String = "fieldSelector=involvedObject.kind%3DNode%2Csource%3Dkubelet"
    let events: [(String, Timestamp)?] = try await skim(
      "/api/v1/namespaces/default/events?\(selector)"
    ) { json -> (String, Timestamp)? in
      let event = EventView(json)
      return Timestamp(rfc3339: event.lastSeen).map { (event.subject.name, $0) }
    }
    return Dictionary(events.compactMap { $0 }) { max($0, $1) }
  }
}
