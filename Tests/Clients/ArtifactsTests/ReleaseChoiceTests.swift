// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

/// Which source and which release a binary comes from, and what verifies it.
@Suite(.needsLinux, .needsPackages) struct ReleaseChoiceTests {
  private static let recent = KubernetesVersion(1, 36, 3)
  private static let pins = Pins(
    versions: ["flannel": "0.27.4", "flannel-cni-plugin": "1.9.1-flannel1"],
    digests: ["etcd": "source", "flannel": "source", "flannel-cni-plugin": "source"]
  )

  private static func wanted(_ names: ArtifactName..., etcd: KubernetesVersion? = nil)
    -> ArtifactRequest
  {
    ArtifactRequest(version: recent, architecture: .amd64, etcd: etcd, pins: pins, needed: names)
  }

  /// Puts a file into the cache as if `build` had made it.
  private static func build(_ name: ArtifactName, in store: ArtifactStore) throws {
    try Files.makeDirectory(store.cache)
    try Files.write(binary("built"), to: "\(store.cache)/built")
    _ = try store.artifactCache.put(
      "\(store.cache)/built",
      as: name,
      wanted(),
      from: .build,
      version: "1"
    )
  }

  private static func putEtcd(_ version: String, on upstream: FakeUpstream) async throws {
    let stem = "etcd-\(version)-linux-amd64"
    try await upstream.put(
      archive: "etcd-io/etcd/releases/download/\(version)/\(stem).tar.gz",
      members: ["\(stem)/etcd", "\(stem)/etcdctl"],
      sums: "SHA256SUMS"
    )
  }

  @Test func nodesPullImagesUnlessTheSpecAsksForBuiltOnes() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet", version: "v1.36.3")
      let store = try upstream.store()
      let log = EventLog()
      let request = Self.wanted(.kubelet, .pause, .busybox)
      func names(_ sources: ArtifactSource...) async throws -> Set<ArtifactName> {
        Set(try await store.ensure(request, sources: sources, progress: log.sink).keys)
      }
      #expect(try await names(.published, .build) == [.kubelet])
      for image in [ArtifactName.pause, .busybox] { try Self.build(image, in: store) }
      #expect(try await names(.published, .build) == [.kubelet])
      #expect(log.notes.isEmpty)
      #expect(try await names(.published, .build, .directory(upstream.root)) == Set(request.needed))
    }
  }

  @Test func aBuiltKubernetesComesWithBuiltImages() async throws {
    try await FakeUpstream.with { upstream in
      let store = try upstream.store()
      let request = Self.wanted(.kubelet, .pause, .busybox)
      for name in request.needed { try Self.build(name, in: store) }
      let stored = try await store.ensure(request, sources: [.published, .build]) { _ in }
      #expect(Set(stored.keys) == Set(request.needed))
      #expect(upstream.requests.isEmpty)
    }
  }

  @Test func thePreviousEtcdServesUntilASourceHasTheNewOne() async throws {
    try await FakeUpstream.with { upstream in
      let usual: KubernetesVersion = Catalog.standard.release(.etcdVersion, at: Self.recent.minor)
      try await Self.putEtcd("v3.6.8", on: upstream)
      let store = try upstream.store()
      let log = EventLog()
      func versions(etcd: KubernetesVersion? = nil) async throws -> [String] {
        try await store.ensure(
          Self.wanted(.etcd, .etcdctl, etcd: etcd),
          sources: [.mirror(upstream.base)],
          progress: log.sink
        ).values.map(\.version)
      }
      #expect(try await versions() == ["v3.6.8", "v3.6.8"])
      #expect(log.notes == ["hosts get the older etcd v3.6.8: no source has \(usual)"])
      // The cache has it now.
      try Files.remove("\(upstream.root)/etcd-io")
      #expect(try await versions() == ["v3.6.8", "v3.6.8"])
      await #expect(throws: Failure.self) { try await versions(etcd: usual) }
      try await Self.putEtcd("\(usual)", on: upstream)
      #expect(try await versions() == ["\(usual)", "\(usual)"])
    }
  }

  @Test(arguments: [
    (11, "sha1", true), (12, "sha512", true), (15, "sha512", true),
    (12, "sha1", false), (16, "sha512", false),
  ])
  func oldReleasesHaveOtherChecksums(minor: Int, algorithm: String, isUsed: Bool) async throws {
    try await FakeUpstream.with { upstream in
      let path = "v1.\(minor).1/bin/linux/amd64/kubelet"
      try upstream.put(binary("kubelet"), at: path)
      let sum = try await LocalCommand(
        "openssl",
        "dgst",
        "-r",
        "-\(algorithm)",
        "\(upstream.root)/\(path)"
      )
      .outcome().output.prefix { $0 != " " }
      try upstream.mark(path, algorithm, "\(sum)\n")
      let store = try upstream.store()
      let wanted = request(.kubelet, version: KubernetesVersion(1, minor, 1))
      let stored = try? await store.ensure(wanted, sources: [.published]) { _ in }
      #expect(stored?[.kubelet]?.digest == (isUsed ? Digest(of: binary("kubelet")) : nil))
      try await store.confirm(stored ?? [:], wanted, sources: [.published]) { _ in }

      try upstream.put(binary("another"), at: path)
      await #expect(throws: Failure.self) {
        try await store.ensure(wanted, sources: [.mirror(upstream.base)]) { _ in }
      }
    }
  }

  @Test func flannelIsDownloadedUnlessADirectoryHasIt() async throws {
    try await FakeUpstream.with { upstream in
      let daemon = "flannel-io/flannel/releases/download/v0.27.4/flanneld-amd64"
      try upstream.put(binary("flanneld"), at: daemon)
      try upstream.mark(daemon, "sha256", Digest(of: binary("flanneld")).hex)
      try await upstream.put(
        archive: "flannel-io/cni-plugin/releases/download/v1.9.1-flannel1/"
          + "cni-plugin-flannel-linux-amd64-v1.9.1.tgz",
        members: ["flannel-amd64"]
      )
      func contents() async throws -> [[UInt8]] {
        let request = Self.wanted(.flanneld, .flannelPlugin)
        let stored = try await upstream.store()
          .ensure(request, sources: [.published, .directory("\(upstream.root)/own")]) { _ in }
        return try request.needed.compactMap { stored[$0] }.map { try Files.read($0.path) }
      }
      #expect(try await contents() == [binary("flanneld"), binary("flannel-amd64")])
      try upstream.put(binary("own"), at: "own/amd64/flanneld")
      #expect(try await contents() == [binary("own"), binary("flannel-amd64")])
    }
  }
}
