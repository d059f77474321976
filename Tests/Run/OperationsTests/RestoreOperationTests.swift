// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Operations
import Spec
import TestSupport
import Testing
import Values

@Suite struct RestoreOperationTests {
  @Test(arguments: [false, true])
  func `a missing file ends a restore before it contacts a host`(isManifest: Bool) async throws {
    let scratch = try Scratch()
    let missing = "\(scratch.path)/missing"
    let host = HostSpec(
      name: "one",
      ssh: SSHSpec(address: "one"),
      nodeIP: IPAddress(raw: 0x0a00_0001),
      roles: Set(Role.allCases)
    )
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [host]
    )
    if isManifest {
      cluster.manifests = [.path(missing)]
    } else {
      cluster.registries = [RegistrySpec(name: "registry.example", caFile: missing)]
    }
    let failures = await #expect(throws: Failures.self) {
      try await ClusterSession.with(
        cluster,
        state: StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "demo"),
        artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
        needsRelease: false,
        fleet: { _ in Fleet(members: []) },
        events: { _ in },
        artifactEvents: { _ in },
        {
          let input = RestoreInput(host: "one", snapshot: nil)
          _ = try await RestoreOperation($0, from: input, timeout: .zero).run { _ in true }
        }
      )
    }
    #expect(failures?.description.contains(missing) == true)
  }
}
