// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

/// For hosts that download their binaries, this machine gets only the digests.
@Suite(.needsLinux, .needsPackages) struct RemoteFileTests {
  private static let path = "v1.20.2/bin/linux/amd64/kubelet"
  private static let kubelet = binary("kubelet")

  private static func ensure(
    _ upstream: FakeUpstream,
    _ needs: ArtifactRequest.Requirement = .digests
  )
    async throws -> StoredArtifact
  {
    var wanted = request(.kubelet)
    wanted.needs = needs
    let stored = try await upstream.store().ensure(wanted, sources: [.published]) { _ in }
    return try #require(stored[.kubelet])
  }

  @Test func theDigestIsAskedOnceAndTheFileFollowsOnDemand() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Self.kubelet, as: "kubelet")
      let remote = try await Self.ensure(upstream)
      #expect(remote.digest == Digest(of: Self.kubelet) && remote.size == Self.kubelet.count)
      #expect(!Files.exists(remote.path))
      let asked = upstream.requests
      #expect(try await Self.ensure(upstream) == remote && upstream.requests == asked)

      try await upstream.store().fetchRemote([remote.path]) { _ in }
      #expect(try Files.read(remote.path) == Self.kubelet)
      #expect(try await Self.ensure(upstream, .files) == remote)
      #expect(upstream.requests == asked + ["/\(Self.path)"])
    }
  }

  @Test func aSiteWithoutRangesSendsTheFile() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Self.kubelet, as: "kubelet")
      try upstream.mark(Self.path, "no-range")
      #expect(try await Files.read(Self.ensure(upstream).path) == Self.kubelet)
    }
  }

  @Test(arguments: [true, false]) func aFileThatChangesLaterIsRefused(onDemand: Bool) async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Self.kubelet, as: "kubelet")
      let remote = try await Self.ensure(upstream)
      try upstream.put(binary("changed"), as: "kubelet")
      let failure = await #expect(throws: Failure.self) {
        if onDemand {
          try await upstream.store().fetchRemote([remote.path]) { _ in }
        } else {
          _ = try await Self.ensure(upstream, .files)
        }
      }
      #expect(failure?.why?.contains(remote.digest.hex) == true)
      #expect(try await Self.ensure(upstream) == remote && !Files.exists(remote.path))
    }
  }

  private static let plugins =
    "containernetworking/plugins/releases/download/v0.8.7/cni-plugins-linux-amd64-v0.8.7.tgz"

  private static func members(
    _ upstream: FakeUpstream,
    _ needs: ArtifactRequest.Requirement = .digests
  )
    async throws -> [StoredArtifact]
  {
    var wanted = request(.bridge, .portmap)
    wanted.needs = needs
    let stored = try await upstream.store().ensure(wanted, sources: [.published]) { _ in }
    return stored.values.sorted { $0.path < $1.path }
  }

  @Test func anArchiveIsFetchedOnDemandAndOnce() async throws {
    try await FakeUpstream.with { upstream in
      try await upstream.put(archive: Self.plugins, members: ["./bridge", "./portmap"])
      let noted = try await Self.members(upstream)
      for file in noted {
        #expect(file.isInArchive && !Files.exists(file.path))
        #expect(!Files.exists(file.path + ".remote"), "earlier versions would misread it")
      }
      let asked = upstream.requests
      for file in noted { try await upstream.store().fetchRemote([file.path]) { _ in } }
      let digests: [Digest] = try await Self.members(upstream).map(\.digest)
      #expect(digests == [Digest(of: binary("./bridge")), Digest(of: binary("./portmap"))])
      #expect(upstream.requests == asked + ["/\(Self.plugins)"])
    }
  }

  @Test(arguments: [true, false]) func anArchiveThatChangesIsRefused(onDemand: Bool) async throws {
    try await FakeUpstream.with { upstream in
      try await upstream.put(archive: Self.plugins, members: ["./bridge", "./portmap"])
      let noted = try await Self.members(upstream)
      let paths: [String] = noted.map(\.path)
      try await upstream.put(archive: Self.plugins, members: ["./bridge", "./portmap", "./more"])
      let failure = await #expect(throws: Failure.self) {
        if onDemand {
          try await upstream.store().fetchRemote(paths) { _ in }
        } else {
          _ = try await Self.members(upstream, .files)
        }
      }
      #expect(failure?.why?.contains(noted[0].digest.hex) == true)
      #expect(try await Self.members(upstream) == noted)
    }
  }

  @Test(arguments: [true, false]) func piecesGiveTheFileAgain(compressing: Bool) async throws {
    try await withScratchDirectory { directory in
      _ = try await Tool.output(
        "sh",
        ["-c", "seq 2500000 >file"],
        directory: directory,
        purpose: "seq"
      )
      let file = "\(directory)/file"
      let store = ArtifactStore(cache: "\(directory)/cache")
      let digest = try Files.digest(of: file)
      let packed = try await store.packed(file, digest: digest, compressing: compressing)
      #expect(packed.isCompressed == compressing && packed.pieces.count == (compressing ? 2 : 5))
      #expect(try packed.pieces.allSatisfy { try Files.digest(of: $0.path) == $0.digest })
      let join = #"cat "$@" | \#(compressing ? "gzip -d" : "cat") | cmp - "$0""#
      _ = try await Tool.output(
        "sh",
        ["-c", join, file] + packed.pieces.map(\.path),
        purpose: "cmp"
      )
      try Files.remove(file)
      #expect(try await store.packed(file, digest: digest, compressing: compressing) == packed)
      store.discard(packed)
      await #expect(throws: Failure.self) {
        try await store.packed(file, digest: digest, compressing: compressing)
      }
      #expect(Files.names(in: "\(directory)/cache/pieces").isEmpty)
    }
  }
}
