// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
package import Spec
import Values

extension ClusterClients {
  private static let dnsDeployment = "/apis/apps/v1/namespaces/kube-system/deployments/coredns"

  /// Starts a rolling restart of the cluster's DNS pods; returns whether the cluster has any.
  ///
  /// After a restore, the running pods answer from the previous data. client-go waits up to a
  /// minute before it connects again, and as long again before it rereads everything. Source:
  /// tools/cache/reflector.go of client-go v0.34.1.
  package func restartDNS(_ dns: DNSSpec) async throws -> Bool {
    guard dns.type != DNSType.none else { return false }
    // The same annotation that `kubectl rollout restart` sets.
    let mark: JSONValue = ["kubectl.kubernetes.io/restartedAt": .string("\(Timestamp.now())")]
    let patch: JSONValue = ["spec": ["template": ["metadata": ["annotations": mark]]]]
    do {
      return try await withAnyAPI { try await $0.merge(patch, into: Self.dnsDeployment) }
    } catch let failure as Failure where failure.status == 404 {
      // The cluster has no workers, or uses a different DNS add-on.
      return false
    }
  }
}
