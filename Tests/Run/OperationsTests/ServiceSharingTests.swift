// SPDX-License-Identifier: Apache-2.0

import Artifacts
import BackupFiles
import Engine
import Essentials
import PKI
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Operations

/// The shared state of a maintenance service that has no passphrase.
@Suite(.needsLinux) struct ServiceSharingTests {
  private let scratch: Scratch
  private var cluster: ClusterSpec = ClusterSpec(
    name: "demo",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
    controlPlane: ControlPlaneSpec(),
    hosts: [
      HostSpec(
        name: "one",
        ssh: SSHSpec(address: "one"),
        nodeIP: IPAddress(raw: 0x0a00_0001),
        roles: Set(Role.allCases)
      )
    ]
  )

  init() async throws {
    scratch = try Scratch()
    cluster.maintenance.service = MaintenanceServiceSpec()
    try scratch.write("demo\n", to: "host/manifest")
    for name in ["alice", "service"] { try scratch.write("", to: "\(name)/cluster.yaml") }
    try state(of: "alice").create()
    _ = try await PKIStore(directory: state(of: "alice").pki).ensure(cluster: cluster)
  }

  private func state(of name: String) -> StateDirectory {
    StateDirectory(besideSpec: "\(scratch.path)/\(name)/cluster.yaml", cluster: cluster.name)
  }

  private func with<Result: Sendable>(
    _ name: String,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let host: DirectoryHost = DirectoryHost(
      moved: ["/var/lib/kubewright"],
      directory: "\(scratch.path)/host"
    )
    return try await ClusterSession.with(
      cluster,
      state: state(of: name),
      artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
      needsRelease: false,
      fleet: { hosts in Fleet(members: hosts.map { Fleet.Member(spec: $0, transport: host) }) },
      events: { _ in },
      artifactEvents: { _ in },
      body
    )
  }

  /// Lets Alice store a version with a new key.
  private func shareWithNewKey() async throws {
    let key: EncryptedFile.Key = try EncryptedFile.Key(passphrase: Sensitive("a b c d e"), work: 8)
    try await with("alice") { try await SharedState($0).share { try JSONEncoder().encode(key) } }
  }

  /// Starts the service with the file that Alice's plan would give it.
  private func startService() async throws {
    let key: Sensitive = try #require(try state(of: "alice").sharedKey())
    try state(of: "service").useSharedKey(in: scratch.write(key.reveal(), to: "state-key"))
    _ = try await with("service") { try await SharedState($0).pull(passphrase: nil) }
  }

  private func unasked() -> Sensitive {
    Issue.record("the passphrase was asked for")
    return Sensitive("")
  }

  @Test func `the state is shared after the run, with the key of the plan`() async throws {
    let alice: StateDirectory = state(of: "alice")
    try await with("alice") { session in
      let drafted: ClusterSession = try await ServiceSharing(session).draftingKey(
        passphrase: Sensitive("correct horse")
      )
      #expect(try alice.shared() == nil && ServiceSharing(drafted).warnings().count == 1)
      try await ServiceSharing(drafted).shareWithDraftedKey()
      #expect(try alice.shared()?.version == 1 && ServiceSharing(drafted).warnings().isEmpty)
      #expect(try alice.sharedKey() == drafted.stateReader.draftedSharedKey)
    }
  }

  @Test(arguments: ["alice", "service"])
  func `no directory asks for a new passphrase once the state is shared`(name: String) async throws
  {
    try await shareWithNewKey()
    let isDrafted: Bool = try await with(name) {
      try await ServiceSharing(ServiceSharing($0).draftingKey(passphrase: unasked())).hasDraftedKey
    }
    #expect(!isDrafted)
  }

  @Test func `the service follows each key without a passphrase`() async throws {
    for version in 1...2 {
      try await shareWithNewKey()
      try await startService()
      #expect(try state(of: "service").shared()?.version == version)
      #expect(try state(of: "service").digest() == state(of: "alice").digest())
      // Otherwise the service's own plans would rewrite its key, and restart it.
      #expect(try state(of: "service").sharedKey() == state(of: "alice").sharedKey())
    }
  }

  @Test func `the form of a key does not depend on the order of its fields`() {
    let forms: [Sensitive] = [#"{"header":"a\/b","bytes":[1]}"#, #"{"bytes":[1],"header":"a/b"}"#]
      .map { StateDirectory.canonical(sharedKey: Array($0.utf8)) }
    #expect(forms[0] == forms[1])
  }

  @Test func `an empty file does not replace a key`() async throws {
    try await shareWithNewKey()
    let alice: StateDirectory = state(of: "alice")
    let key: Sensitive? = try alice.sharedKey()
    #expect(throws: Failure.self) { try alice.useSharedKey(in: scratch.write("", to: "empty")) }
    #expect(try alice.sharedKey() == key)
  }
}
