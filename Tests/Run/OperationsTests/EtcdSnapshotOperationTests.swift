// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Operations
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@Suite(.needsLinux) struct EtcdSnapshotOperationTests {
  @Test(
    arguments: [
      (nil, "yet: run `kubewright up`"),
      ("echo the bucket is full >&2; exit 1", "the bucket is full"),
      ("[ \"$1\" = /snapshots/new.db ]", nil),
    ] as [(String?, String?)]
  )
  func aSnapshotThatIsNotCopiedIsStillSaved(copy: String?, error: String?) async throws {
    let scratch = try Scratch()
    let save = "#!/bin/sh\necho '{\"level\":\"info\"}' >&2\necho /snapshots/new.db\n"
    try scratch.write(save, to: "kubewright-etcd-snapshot", mode: 0o755)
    if let copy { try scratch.write("#!/bin/sh\n\(copy)\n", to: "copy-snapshot", mode: 0o700) }
    do {
      try await snapshot(in: scratch)
      #expect(error == nil)
    } catch let failure {
      let text = "\(failure)"
      #expect(text.contains("saved etcd in /snapshots/new.db") && !text.contains("level"))
      #expect(error.map { text.contains($0) } == true, "\(text)")
    }
  }

  @Test func anotherMachineMakesNoSnapshot() async throws {
    let scratch = try Scratch()
    try scratch.write("", to: "manifest")
    try scratch.write("ab12 two\n", to: "identity")
    let error = await #expect(throws: Failures.self) { try await snapshot(in: scratch) }
    #expect(error?.failures.first?.why?.contains("has joined as two") == true)
  }

  private func snapshot(in scratch: Scratch) async throws {
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [HostSpec(name: "one", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.etcd])]
    )
    cluster.etcd.snapshots.copy = "true"
    let host = DirectoryHost(
      moved: ["/usr/local/libexec", "/etc/etcd", "/var/lib/kubewright"],
      directory: scratch.path
    )
    try await ClusterSession.with(
      cluster,
      state: StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "demo"),
      artifacts: ArtifactStore(cache: scratch.path),
      needsRelease: false,
      fleet: { Fleet(members: $0.map { Fleet.Member(spec: $0, transport: host) }) },
      events: { _ in },
      artifactEvents: { _ in },
      { try await EtcdOperation($0).save() }
    )
  }
}
