// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Artifacts

/// The archives of Kata and gVisor, which are no binaries and stay packed.
@Suite(.needsLinux, .needsPackages) struct SandboxArchiveTests {
  private static let version = KubernetesVersion(1, 36, 0)

  private static func path(of name: ArtifactName) -> String {
    let url = DownloadSite.official.releases(of: [name], request(version: version))[0].url
    return url.split(separator: "/").dropFirst(2).joined(separator: "/")
  }

  private static func fetch(_ name: ArtifactName, _ upstream: FakeUpstream) async throws
    -> StoredArtifact?
  {
    try await upstream.store()
      .ensure(request(name, version: version), sources: [.published], progress: { _ in })[name]
  }

  @Test func gVisorIsVerifiedByItsSHA512() async throws {
    try await FakeUpstream.with { upstream in
      // More than one piece is read.
      let bytes = [UInt8](repeating: 7, count: 1_500_000)
      let path = Self.path(of: .gvisor)
      try upstream.put(bytes, at: path)
      let directory = "\(upstream.root)/\(path)".parentDirectory
      let sum = try await Tool.output(
        "sha512sum",
        ["gvisor.tar.zstd"],
        directory: directory,
        purpose: ""
      )
      try upstream.put(Array(sum.utf8), at: "\(path).sha512")

      try upstream.put(bytes + [0], at: path)
      let failure = await #expect(throws: Failure.self) { try await Self.fetch(.gvisor, upstream) }
      #expect(failure?.what.contains("does not match its published digest") == true)

      try upstream.put(bytes, at: path)
      let stored = try await Self.fetch(.gvisor, upstream)
      #expect(stored?.digest == Digest(of: bytes) && stored?.size == bytes.count)
      #expect(stored?.url == "\(upstream.base)/\(path)")
    }
  }

  @Test(arguments: [ArtifactName.kata, .legacyKata])
  func kataMustHaveTheDigestOfTheCatalog(_ name: ArtifactName) async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Array("another archive".utf8), at: Self.path(of: name))
      let failure = await #expect(throws: Failure.self) { try await Self.fetch(name, upstream) }
      #expect(failure?.what.contains("does not match the digest that Kubewright pins") == true)
    }
  }

  @Test func anArchiveInADirectoryWins() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Array("another release".utf8), at: "own/amd64/kata-static.tar.zst")
      let stored = try await upstream.store().ensure(
        request(.kata, version: Self.version),
        sources: [.published, .directory("\(upstream.root)/own")],
        progress: { _ in }
      )
      #expect(stored[.kata]?.digest == Digest(of: "another release"))
      #expect(upstream.requests.isEmpty)
    }
  }
}
