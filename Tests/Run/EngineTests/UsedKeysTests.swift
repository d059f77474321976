// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Facts
import PKI
import Planner
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Engine

/// Whether a state directory has the keys that the control planes use, which a backup needs.
@Suite struct UsedKeysTests {
  enum Key: CaseIterable {
    case present, other, unreachable
  }

  @Test("an old state directory is refused", arguments: Key.allCases)
  func requiresUsedKeys(_ key: Key) async throws {
    let scratch = try Scratch()
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 36, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))]
    )
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: cluster.name)
    try state.create()
    let store = PKIStore(directory: state.pki)
    let credentials = try await store.draft(cluster: cluster)
    try store.save(credentials)
    let own = try #require(credentials.bundle.encryptionKeys.first).secret.reveal()
    let used = key == .present ? Digest(of: own) : Digest(of: "a newer key")
    let host = ScriptedTransport(host: "a") { _ in
      if key == .unreachable { throw Failure(.unreachable, "no answer") }
      let probe = """
        kubewright-probe 1
        elf 7f454c4602010100000000000000000002003e00
        secrets-key \(used.hex)  -
        manifest
        kubewright-manifest 1 test
        end

        """
      return ScriptResult(exitCode: 0, standardOutput: probe, standardError: "")
    }
    let stateReader = StateReader(
      cluster: cluster,
      state: state,
      fleet: Fleet(members: [Fleet.Member(spec: cluster.hosts[0], transport: host)]),
      artifacts: ArtifactStore(cache: "\(scratch.path)/cache"),
      events: { _ in },
      artifactEvents: { _ in }
    )
    let facts = try await stateReader.probe.each().compactMapValues { try? $0.get().facts }
    let observer = stateReader.observer(for: .backUp)
    guard key == .other else { return try await observer.checkKeys(with: facts) }
    let failure = await #expect(throws: Failure.self) { try await observer.checkKeys(with: facts) }
    #expect(failure?.kind == .state && failure?.host == "a")
  }
}
