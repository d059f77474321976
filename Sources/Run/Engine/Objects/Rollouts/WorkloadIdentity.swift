// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Planner

/// The parts of `APIObject.identity`, for a kind that has rollouts.
struct WorkloadIdentity: Sendable {
  let kind: Workload.Kind
  let namespace: String
  let own: String

  init?(_ identity: String) {
    let parts: [String] = identity.split(separator: " ").map { String($0) }
    guard parts.count == 3,
      let kind = Workload.Kind.rolling.first(where: { "\($0.rawValue).apps" == parts[0] })
    else { return nil }
    self.kind = kind
    namespace = parts[1]
    own = parts[2]
  }

  /// `NAMESPACE/NAME`, the format of `--tolerate`.
  var name: String { "\(namespace)/\(own)" }
}

extension [ObjectChange] {
  /// The identities of the workloads among these changes.
  var workloads: [String] { map(\.identity).filter { WorkloadIdentity($0) != nil } }
}
