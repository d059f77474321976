// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import TestTraits
import Testing
import Values

@testable import Operations
@testable import Spec

/// The certificates that users made for hybrid nodes, here with OpenSSL.
@Suite(.needsPackages) struct HybridCertificateTests {
  @Test func statusTellsWhenTheyExpire() async throws {
    let directory = try Scratch()
    defer { directory.remove() }
    let path = "\(directory.path)/rack-1"
    let made = try await Command.run(
      ["openssl", "req", "-x509", "-nodes", "-days", "90", "-subj", "/CN=rack-1"]
        + ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        + ["-keyout", "\(path).key", "-out", "\(path).crt"]
    )
    try #require(made.exitCode == 0, "\(made.error)")
    let hybrid = HybridSpec(certificates: directory.path)
    let cluster = ClusterSpec(
      name: "racks",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 33, 1)),
      controlPlane: ControlPlaneSpec(eks: EKSSpec(hybrid: hybrid)),
      // This machine has no certificate of the second one.
      hosts: ["rack-1", "rack-2"].map {
        HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
      }
    )
    for (days, problems, isLate) in [(59.5, 0, false), (60.5, 1, false), (80.0, 1, true)] {
      let found = [CertificateStatus](
        ofHybridNodes: cluster,
        now: Date().addingTimeInterval(days * 86_400)
      )
      #expect(found.count == 1 && found.contains(where: \.isLate) == isLate)
      #expect(found.expiries(renewal: "Save new ones.").count == problems)
    }
  }
}
