// SPDX-License-Identifier: Apache-2.0

import Manifests
import PKI
import Spec
import Testing
import Values

@testable import Addons

extension AddonContext {
  /// Returns a cluster with the workers `w0`, `w1`, … and these add-ons.
  static func sample(
    _ addons: AddonsSpec,
    workers: Int = 3,
    minor: Int = 20,
    nodesWithoutDisk: Set<String> = []
  ) -> Self {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "192.0.2.1")),
      addons: addons,
      hosts: (0..<workers).map { index in
        HostSpec(
          name: "w\(index)",
          ssh: nil,
          nodeIP: IPAddress(raw: 0xC000_0201 + UInt32(index)),
          roles: [.worker]
        )
      }
    )
    return sample(cluster, nodesWithoutDisk: nodesWithoutDisk)
  }

  static func sample(_ cluster: ClusterSpec, nodesWithoutDisk: Set<String> = []) -> Self {
    Self(
      cluster: cluster,
      pki: PKIBundle(
        authorities: [.cluster: Credential(certificate: "authority", key: nil)],
        leaves: [.metricsServer: Credential(certificate: "leaf", key: Sensitive("key"))],
        serviceAccountPublicKey: "",
        serviceAccountKey: Sensitive(""),
        encryptionKeys: []
      ),
      nodesWithoutDisk: nodesWithoutDisk,
      shellImage: "shell:1"
    )
  }
}

extension [APIObject] {
  func first(_ kind: String) throws -> JSONValue {
    try #require(first { $0.kind == kind }).content
  }
}
