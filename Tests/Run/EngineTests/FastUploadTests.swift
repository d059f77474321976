// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Resources
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Engine

/// Three hosts need the same two binaries.
struct FastUploadTests {
  private static let binaries: [Binary] = [100, 50].map { (size: Int) in
    let digest = Digest(of: "\(size)")
    return Binary(path: "/\(size)", digest: digest, size: size << 20, source: "x", reason: "")
  }

  private let record = Recording()
  private let store = ArtifactStore(cache: "/nonexistent")
  private let wanted = ["a": Self.binaries, "b": Self.binaries, "c": Self.binaries]

  private func makeFleet(slow: String = "", output: String) -> Fleet {
    let members = ["a", "b", "c"].map { name -> Fleet.Member in
      var transport = ScriptedTransport(host: name, record: record) { script in
        let text = script.contains("\nserve /") ? "relay a b 10223" : output
        return ScriptResult(exitCode: 0, standardOutput: text, standardError: "")
      }
      transport.uploading = { progress in
        try await Time.sleep(for: .seconds(1))
        await progress(name == slow ? 10 << 20 : 90 << 20)
        if name == slow { try await waitForCancellation() }
        // A slow disk is not a slow link.
        try await Time.sleep(for: .seconds(30))
        await progress(100 << 20)
      }
      let ssh = SSHSpec(address: name)
      let host = HostSpec(name: name, ssh: ssh, nodeIP: IPAddress(raw: 1), roles: [.worker])
      return Fleet.Member(spec: host, transport: transport)
    }
    return Fleet(members: members)
  }

  private func receivers() async -> String {
    let uploads = await record.entries.filter { $0.contains("upload") }
    return String(uploads.compactMap(\.first).sorted())
  }

  @Test(arguments: [("", "abc", "aabbcc"), ("a", "", "a"), ("b", "a", "aab")])
  func theFirstSlowHostEndsIt(slow: String, served: String, uploads: String) async throws {
    let upload = FastUpload(fleet: makeFleet(slow: slow, output: ""), store: store) { _ in }
    let arrived = try await Time.$source.withValue(JumpingTime()) { try await upload.send(wanted) }
    #expect(arrived.keys.sorted().joined() == served)
    #expect(await receivers() == uploads)
  }

  @Test(arguments: [(Digest(of: "piece").hex, 0), ("1234.part", 3)])
  func anUploadInPiecesContinues(ending: String, served: Int) async throws {
    let fleet = makeFleet(output: "\(Digest(of: "50").hex).\(ending)\n")
    let upload = FastUpload(fleet: fleet, store: store) { _ in }
    let arrived = try await Time.$source.withValue(JumpingTime()) { try await upload.send(wanted) }
    #expect(arrived.count == served)
  }

  @Test(
    arguments: [
      (.download, "", "aabbcc"), (.download, "b", "aab"), (.copy, "", "aa"),
      (.upload, "", "aabbcc"),
    ] as [(ArtifactsSpec.Delivery, String, String)]
  )
  func hostsCopyIfTheSpecOrTheLinkSaysSo(way: ArtifactsSpec.Delivery, slow: String, uploads: String)
    async throws
  {
    let fleet = makeFleet(slow: slow, output: Self.binaries.map { $0.digest.hex + "\n" }.joined())
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: fleet.members.map(\.spec)
    )
    cluster.artifacts.delivery = way
    let delivery = BinaryDelivery(
      cluster: cluster,
      fleet: fleet,
      store: store,
      storeEvents: { _ in },
      events: { _ in },
      desired: { _ in [] }
    )
    try await Time.$source.withValue(JumpingTime()) {
      try await delivery.complete(BinaryDelivery.Downloads(missing: wanted))
    }
    #expect(await receivers() == uploads)
  }
}
