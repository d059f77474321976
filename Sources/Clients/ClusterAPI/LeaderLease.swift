// SPDX-License-Identifier: Apache-2.0

import Values

/// The Lease of the active controller manager or scheduler.
package struct LeaderLease: Sendable {
  /// The name of the machine that the holder runs on.
  package let hostname: String
  /// By that machine's clock: `2026-01-31T12:00:00.250000Z`.
  package let acquired: String
  package let renewed: String
  private let path: String
  private let version: JSONValue

  /// Returns nil if nobody holds the lease.
  package init?(of component: String, _ api: KubernetesAPI) async throws {
    path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/\(component)"
    let lease: JSONValue? = JSONValue.parse(
      try await api.client.send("GET", path, deadline: .seconds(5)).body
    )
    guard let spec = lease?["spec"], let holder = spec["holderIdentity"]?.string, !holder.isEmpty,
      let renewed = spec["renewTime"]?.string
    else { return nil }
    // A holder is `HOSTNAME_UUID`.
    hostname = holder.split(separator: "_").dropLast().joined(separator: "_")
    acquired = spec["acquireTime"]?.string ?? renewed
    self.renewed = renewed
    version = lease?["metadata"]?["resourceVersion"] ?? ""
  }

  /// Lets another process lead at once, unless the lease has changed since it was read.
  ///
  /// A leader that ends properly does the same. Source: `release` in leaderelection.go of client-go.
  package func release(_ api: KubernetesAPI) async throws {
    let patch: JSONValue = [
      "metadata": ["resourceVersion": version], "spec": ["holderIdentity": ""],
    ]
    _ = try await api.merge(patch, into: path)
  }
}
