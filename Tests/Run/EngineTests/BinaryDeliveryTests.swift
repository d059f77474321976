// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Resources
import Spec
import Testing
import Transport
import Values

@testable import Engine

/// Which of three hosts get a binary from the operator; the first one is a member of etcd.
struct BinaryDeliveryTests {
  private static let digest = Digest(of: "x")

  @Test(
    arguments: [
      (.download, "abc", "", "", "a, b, c: downloaded the binaries"),
      (.download, "a", "", "", "2 of 2 hosts copied binaries from a"),
      (
        .download, "", "", "b",
        "a, b, c: cannot download; copying instead (a: there is no connection)"
      ),
      (.copy, "abc", "", "b", "2 of 2 hosts copied binaries from b"),
      (
        .copy, "", "c", "bc",
        "1 of 2 hosts copied binaries from b, so this machine uploads the rest (c: no)"
      ),
      (
        .copy, "", "b", "abc",
        "b cannot serve binaries at port 10222, so this machine uploads the rest (no)"
      ),
      (.upload, "abc", "", "abc", nil),
    ] as [(ArtifactsSpec.Delivery, String, String, String, String?)]
  )
  func uploads(
    way: ArtifactsSpec.Delivery,
    online: String,
    broken: String,
    receivers: String,
    note: String?
  ) async throws {
    let record = Recording()
    let notes = Recording()
    let hosts = ["a", "b", "c"].map {
      HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [$0 == "a" ? .etcd : .worker])
    }
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: hosts
    )
    cluster.artifacts.delivery = way
    let members = hosts.map { host in
      let transport = ScriptedTransport(host: host.name, record: record) { script in
        guard host.name != broken else {
          return ScriptResult(exitCode: 1, standardOutput: "", standardError: "no\nmore")
        }
        let fails = script.contains("(download ") && !online.contains(host.name)
        let output =
          script.contains("\nserve /")
          ? "relay a b 10223" : fails ? "failed curl 7" : Self.digest.hex
        return ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
      }
      return Fleet.Member(spec: host, transport: transport)
    }
    let url = "https://site.example/x"
    let binary = Binary(
      path: "/x",
      digest: Self.digest,
      size: 1 << 30,
      source: "x",
      url: url,
      reason: ""
    )
    let delivery = BinaryDelivery(
      cluster: cluster,
      fleet: Fleet(members: members),
      store: ArtifactStore(cache: "/nonexistent"),
      storeEvents: { _ in },
      events: { if case .note(let text) = $0 { await notes.add(text) } },
      desired: { _ in [] }
    )
    try await delivery.complete(delivery.download(["a": [binary], "b": [binary], "c": [binary]]))
    let uploads = await record.entries.filter { $0.contains("upload") }
    #expect(String(uploads.compactMap(\.first).sorted()) == receivers)
    let said = await notes.entries
    #expect(note.map { note in said.contains { $0.hasSuffix(note) } } ?? said.isEmpty, "\(said)")
  }
}
