// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// A ReplicaSet or a StatefulSet: only it tells whether a pod that is gone should come back.
struct ReplicaOwner: Sendable {
  let uid: String
  /// The same as `NodePod.workload` of its pods.
  let workload: String
  let wanted: Int

  init(_ object: JSONValue) {
    let metadata: JSONValue? = object["metadata"]
    uid = metadata?["uid"]?.string ?? ""
    workload = NodePod.workload(of: metadata?["name"]?.string ?? "", metadata)
    wanted = metadata?["deletionTimestamp"] == nil ? object["spec"]?["replicas"]?.integer ?? 1 : 0
  }

  /// Returns none to an operator of EKS who may not list them.
  static func all(in namespaces: [String], _ clients: ClusterClients) async throws -> [Self] {
    let paths: [String] = namespaces.flatMap { name in
      ["replicasets", "statefulsets"].map { "/apis/apps/v1/namespaces/\(name)/\($0)" }
    }
    do {
      return try await clients.withAnyAPI { api in
        try await paths.concurrentMap(limit: KubernetesAPI.requestLimit) { path in
          try await api.skim(path) { ReplicaOwner($0) }
        }.flatMap(\.self)
      }
    } catch let failure as Failure where failure.kind.isAccessDenied && clients.eks != nil {
      return []
    }
  }
}
