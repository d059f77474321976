// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Testing
import Values

@testable import Spec

/// Runtimes that do not support the settings of the spec's registries.
@Suite struct RegistryPreflightTests {
  private static let mirrored = RegistrySpec(
    name: "docker.io",
    mirrors: [RegistryMirror(registry: "mirror.example")]
  )
  private static let entered = RegistrySpec(
    name: "r.example",
    login: RegistryCredentials(username: "u", passwordFile: "/p")
  )

  private static func faults(
    _ engine: RuntimeEngine,
    _ registry: RegistrySpec,
    spoil: (inout HostFacts) -> Void
  ) -> [Failure] {
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: IPAddress(raw: 0x0A00_0001),
      roles: [.worker],
      runtime: RuntimeSpec(engine: engine)
    )
    var facts = HostFacts(hostname: "a")
    spoil(&facts)
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 23, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      registries: [registry],
      hosts: [host]
    )
    return Preflight.faults(cluster: cluster, facts: ["a": facts])
  }

  @Test(arguments: [
    ("1.4.13", mirrored, true), ("1.5.18", mirrored, true), ("1.6.20", mirrored, false),
    ("2.1.0", mirrored, false), ("1.4.13", entered, false), (nil, mirrored, false),
  ])
  func oldContainerdIsNamed(_ version: String?, _ registry: RegistrySpec, _ isOld: Bool) {
    let found = Self.faults(.containerd, registry) { $0.containerdVersion = version }
    #expect(found.map(\.kind) == (isOld ? [.preflight] : []))
    #expect(found.allSatisfy { $0.description.contains("containerd 1.6 or newer") })
  }

  @Test func keepsTheUsersDockerConfiguration() {
    let found = Self.faults(.docker, Self.mirrored) { $0.foreignDockerDriver = "systemd" }
    #expect(found.count == 1 && found[0].description.contains("remove the file"))
    #expect(Self.faults(.docker, Self.mirrored) { _ in } == [])
    #expect(Self.faults(.docker, Self.entered) { $0.foreignDockerDriver = "systemd" } == [])
  }
}
