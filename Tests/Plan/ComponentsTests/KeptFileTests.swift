// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Testing
import Values

@testable import Components

/// What a host keeps when a source or a probe fails, and which of its directories hold data.
@Suite struct KeptFileTests {
  private static let archive = "docker.io+library+web@1.tar"

  private static func context(_ kind: String) throws -> HostContext {
    var context: HostContext =
      switch kind {
      case "switch": Fixture.eos().context("veos-b")
      case "crio": Fixture.crio(KubernetesVersion(1, 33, 1).minor, handlers: []).context("gamma")
      default: Fixture(KubernetesVersion(1, 34, 1)).context("alpha")
      }
    let images = try ["web:1", "quay.io/a/b:2"].map { try #require(ImageReference($0)) }
    context.binaries[archive] = BinaryFile(
      digest: Digest(of: "x"),
      size: 1,
      source: "/x",
      images: images
    )
    return context
  }

  private func resources(_ context: HostContext) throws -> [Resource] {
    try DesiredState.resources(for: context).map(\.resource)
  }

  private func manifest(_ context: HostContext) throws -> [ManifestEntry] {
    try resources(context).map { ManifestEntry(id: $0.id, fields: $0.body.manifestFields) }
  }

  @Test(arguments: ["server", "switch", "crio"])
  func aFailedSourceChangesNothing(kind: String) throws {
    let whole = try Self.context(kind)
    let before = try resources(whole)
    let optional = ["etcdctl", "etcdutl", "pause.tar", "busybox.tar", Self.archive]
    var context = whole
    for name in optional { context.binaries[name] = nil }
    #expect(try resources(context).count < before.count, "a new host does without them")
    context.keep(try manifest(whole), hasUnreadDirectory: true)
    let after = try resources(context)
    #expect(after.map(\.id) == before.map(\.id))
    #expect(HostScript.changes(from: before, to: after) == [])
    for case .image(let image) in after {
      #expect((image.isOCILayout == nil) == image.archive.hasSuffix(Self.archive))
    }
    let sent = HostScript.changes(desired: after, observed: [:], manifest: []).map(\.id)
    #expect(
      !sent.contains { $0.kind == Binary.kind && optional.contains(where: $0.name.hasSuffix) }
    )
  }

  @Test func anArchiveThatTheUserHasDeletedGoes() throws {
    let whole = try Self.context("server")
    var context = whole
    context.binaries[Self.archive] = nil
    context.keep(try manifest(whole), hasUnreadDirectory: false)
    let changes = HostScript.changes(from: try resources(whole), to: try resources(context))
    #expect(changes.map(\.id.name) == ["\(Layout.images)/\(Self.archive)"])
  }

  @Test func snapshotsStayBesideAnEtcdctlThatWasThereBefore() throws {
    var context = try Self.context("server")
    let listed = try manifest(context).filter { !$0.id.name.hasSuffix("/etcdctl") }
    context.binaries["etcdctl"] = nil
    context.keep(listed, hasUnreadDirectory: false)
    #expect(try manifest(context) == listed)
  }

  @Test func aContainerdWithoutAVersionKeepsItsPackage() throws {
    var fixture = Fixture(KubernetesVersion(1, 34, 1))
    fixture.supplied = UpstreamContainerd.binaries
    fixture.cluster.hosts[2].runtime.containerd.source = .project
    let id = ResourceID(kind: Package.kind, name: "containerd")
    var context = fixture.context("gamma")
    #expect(try !resources(context).map(\.id).contains(id))
    context.keep([ManifestEntry(id: id)], hasUnreadDirectory: false)
    #expect(try resources(context).map(\.id).contains(id))
  }

  @Test func eachDirectoryThatIsEmptiedHoldsDataOrCanBeSpared() throws {
    let others = try manifest(Self.context("server")).filter {
      Directory.removesContents(of: $0) && ProtectedData(deletedWith: $0) == nil
    }
    // The last row goes only with the node, which is a loss by itself.
    let spared: [[String]] = [
      ["/etc/etcd", "/etc/containerd", Layout.images, Layout.proxy, "/var/lib/cni"],
      ["/var/lib/containerd", "/var/log/pods", "/var/log/containers"],
    ]
    #expect(Set(others.map(\.id.name)) == Set(spared.joined()))
  }

  @Test(
    arguments: [
      ("/var/lib/etcd", "N", ProtectedData.etcd), ("/var/lib/etcd-snapshots", "E", .snapshots),
      ("/mnt/flash/kubernetes/var/log/kubernetes/audit", "N", .auditLogs),
      ("/var/lib/kubelet", "N", .pods), ("/var/lib/etcd", "D", nil), ("/etc/etcd", "N", nil),
    ] as [(String, String, ProtectedData?)]
  )
  func storedManifestsShowTheirData(path: String, prior: String, directory: ProtectedData?) throws {
    let text =
      "kubewright-manifest 1 demo\ndirectory:\(path) contents=ours @prior=\(prior) @made=0\n"
    let entry = try #require(try Manifest.parse(text).entries.first)
    #expect(ProtectedData(deletedWith: entry) == directory)
  }
}
