// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Essentials
import Findings
import PKI
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Operations

/// A cluster of `init`, years after its last `up`.
struct ForgottenClusterTests {
  private func after<Result: Sendable>(
    years: Double,
    hasKey: Bool = true,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let scratch = try Scratch()
    defer { scratch.remove() }
    var cluster = SpecExample.spec(hosts: [
      HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0x7F00_0001), roles: Set(Role.allCases))
    ])
    cluster.kubernetes.version = KubernetesVersion(1, 34, 3)
    // The reader fills in the lifetimes.
    cluster.pki = try #require(SpecReader.read(text: cluster.text, file: "").unchecked).pki
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "example")
    try state.create()
    try state.write([10], to: "journal.jsonl")
    var past = Issuance.system
    past.now = { Date(timeIntervalSinceNow: -years * 31_536_000) }
    _ = try await PKIStore(directory: state.pki, issuance: past).ensure(cluster: cluster)
    if !hasKey { try scratch.remove(".kubewright/example/pki/authorities/cluster.key") }
    return try await ClusterSession.with(
      cluster,
      state: state,
      artifacts: ArtifactStore(cache: scratch.path),
      needsRelease: false,
      fleet: { _ in Fleet(members: []) },
      events: { _ in },
      artifactEvents: { _ in },
      body
    )
  }

  @Test(arguments: [(2.0, true, false), (2, false, true), (6, true, true)])
  func anExpiredAdminAloneIsAdvice(years: Double, hasKey: Bool, isBroken: Bool) async throws {
    let all = try await after(years: years, hasKey: hasKey) {
      try await CertificatesOperation($0).run()
    }
    #expect(all.contains { $0.name == "admin" && $0.daysLeft < 0 })
    #expect(all.contains { $0.isLate } == isBroken)
    #expect(all.expiries(renewal: "").first?.locksOut == isBroken)
  }

  @Test(arguments: [2.0, 6])
  func aKubeconfigLastsAYear(years: Double) async throws {
    let text = try await after(years: years) {
      try await KubeconfigOperation($0).run().revealText()
    }
    let found = try #require(text.firstMatch(of: #/client-certificate-data: "?([\w+/=]+)/#))
    let pem = try #require(Data(base64Encoded: String(found.output.1)))
    let end = try #require(CertificateFacts(pem: Array(pem))).notAfter
    #expect((end.timeIntervalSinceNow / 86_400).rounded() == 365)
  }

  @Test(arguments: [(2.0, false, false), (11, true, false), (11, true, true)])
  func noExpiredCertificateIsHandedOut(years: Double, hasKey: Bool, isUser: Bool) async throws {
    let failure = await #expect(throws: Failure.self) {
      _ = try await after(years: years, hasKey: hasKey) { session -> Sensitive in
        let operation = KubeconfigOperation(session)
        guard isUser else { return try await operation.run() }
        return try await operation.run(for: LeafSubject("ada"), hours: 1).kubeconfig
      }
    }
    #expect(failure?.what.contains("has expired") == true)
  }
}
