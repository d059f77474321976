// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Spec
import TestSupport
import Testing

@testable import Engine
@testable import Operations

/// How the record carries the protections that a cluster lacks.
@Suite struct KeptDefaultTests {
  private static let text: String = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: demo}
    spec:
      kubernetes: {version: v1.34.3}
      hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]

    """

  private let scratch: Scratch
  private let state: StateDirectory

  init() throws {
    scratch = try Scratch()
    state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "demo")
    try state.create()
  }

  private func keepAll(in directory: StateDirectory) throws {
    let spec: ClusterSpec = try #require(SpecReader.read(text: Self.text, file: "c").spec)
    try directory.update { $0.keep(defaultsOf: spec.keeping(SafeDefault.allCases)) }
  }

  /// Records the spec as a run does, and returns what its session has worked from.
  private func apply(_ text: String, addresses: AddressLookup = .usual) async throws -> ClusterSpec
  {
    let spec: ClusterSpec = try #require(SpecReader.read(text: text, file: "c").spec)
    return try await ClusterSession.with(
      spec,
      text: text,
      state: state,
      artifacts: ArtifactStore(cache: scratch.path),
      needsRelease: false,
      addresses: addresses,
      fleet: { _ in Fleet(members: []) },
      events: { _ in },
      artifactEvents: { _ in },
      { (session: ClusterSession) throws -> ClusterSpec in
        try SpecHistory(session: session).record()
        return session.cluster
      }
    )
  }

  @Test func aProtectionThatWasTurnedOnStaysWithoutItsLine() async throws {
    try keepAll(in: state)
    let old: ClusterSpec = try await apply(Self.text)
    let applied: ClusterSpec? = try state.read().appliedSpec()
    #expect(old.keptDefaults == SafeDefault.allCases && applied == old)
    _ = try await apply(Self.text + "  network: {policy: kube-router}\n")
    let later: ClusterSpec = try await apply(Self.text)
    #expect(later.network.policy == .kubeRouter)
    #expect(later.keptDefaults == [.podSecurity, .podFirewall, .cloudMetadata])
  }

  @Test func anUpgradeDoesNotBeginToEnforcePolicies() async throws {
    _ = try await apply(Self.text.replacing("v1.34.3", with: "v1.20.2"))
    let later: ClusterSpec = try await apply(Self.text.replacing("v1.34.3", with: "v1.21.0"))
    #expect(later.keptDefaults == [.policy] && later.keptDefaultWarnings.count == 1)
  }

  @Test func aResetEndsThemAndARestoreBringsThemBack() async throws {
    try keepAll(in: state)
    try state.update { $0.forgetLeftovers() }
    let new: ClusterSpec = try await apply(Self.text)
    #expect(new.keptDefaults.isEmpty)

    try scratch.write("", to: "backup/state/made")
    try keepAll(in: StateDirectory(unpackedIn: "\(scratch.path)/backup"))
    _ = try await apply(Self.text, addresses: .restoring(backup: "\(scratch.path)/backup"))
    let restored: ClusterSpec = try await apply(Self.text)
    #expect(restored.keptDefaults == SafeDefault.allCases)
  }
}
