// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

/// hyperkube as a source of the components.
@Suite(.needsLinux, .needsPackages) struct HyperkubeTests {
  private static let release = KubernetesVersion(1, 15, 0)
  private static let components = request(
    .apiServer,
    .controllerManager,
    .scheduler,
    .kubelet,
    .proxy,
    version: release
  )
  private static let hyperkube = binary("all\0v1.15.0\0")

  private static func ensure(
    _ request: ArtifactRequest,
    _ sources: [ArtifactSource],
    cache: String
  ) async throws -> [ArtifactName: StoredArtifact] {
    try await ArtifactStore(cache: cache).ensure(request, sources: sources) { _ in }
  }

  @Test(arguments: ["hyperkube", "amd64/hyperkube"])
  func aDirectoryProvidesTheComponentsThatItHasNoBinaryFor(name: String) async throws {
    try await withScratchDirectory { directory in
      try Files.makeDirectory("\(directory)/amd64")
      try Files.write(Self.hyperkube, to: "\(directory)/\(name)")
      try Files.write(binary("kubelet\0v1.15.0\0"), to: "\(directory)/kubelet")
      let stored = try await Self.ensure(
        Self.components,
        [.directory(directory)],
        cache: "\(directory)/c"
      )
      let files = Self.components.needed.map { $0 == .kubelet ? "kubelet" : name }
      #expect(Self.components.needed.map { stored[$0]?.path } == files.map { "\(directory)/\($0)" })
    }
  }

  @Test(arguments: [
    ("v1.15.4", binary("\0v1.15.0\0"), "hyperkube is v1.15.0, not v1.15.4"),
    ("v1.15.0", binary("", for: .x86), "hyperkube is built for 386, not for amd64"),
    ("v1.17.0", binary("\0v1.17.0\0"), "has no kube-apiserver"),
  ])
  func anUnsuitableFileIsReportedOnce(version: String, file: [UInt8], reason: String) async throws {
    try await withScratchDirectory { directory in
      try Files.write(file, to: "\(directory)/hyperkube")
      var request = Self.components
      request.version = try #require(KubernetesVersion(version))
      let failure = await #expect(throws: Failure.self) {
        try await Self.ensure(request, [.directory(directory)], cache: "\(directory)/cache")
      }
      let lines = failure?.why?.split(separator: "\n") ?? []
      #expect(lines.count == 1 && lines.first?.contains(reason) == true)
    }
  }

  @Test func anEarlierMirrorIsAskedFirst() async throws {
    try await FakeUpstream.with { upstream in
      let wanted = request(.kubelet, version: Self.release)
      try upstream.put(Self.hyperkube, at: "own/hyperkube")
      let sources: [ArtifactSource] = [.mirror(upstream.base), .directory("\(upstream.root)/own")]
      let stored = try await upstream.store().ensure(wanted, sources: sources) { _ in }
      #expect(stored[.kubelet]?.name == .hyperkube)
      #expect(upstream.requests.contains { $0.contains("/v1.15.0/bin/linux/amd64/kubelet") })
    }
  }

  @Test func aBuiltHyperkubeIsUsedAndBundledOnce() async throws {
    try await withScratchDirectory { directory in
      let store = ArtifactStore(cache: "\(directory)/cache")
      try Files.write(Self.hyperkube, to: "\(directory)/built")
      let built = try store.artifactCache.put(
        "\(directory)/built",
        as: .hyperkube,
        Self.components,
        from: .build,
        version: "v1.15.0"
      )
      let stored = try await Self.ensure(Self.components, [.build], cache: store.cache)
      #expect(Array(stored.values) == Array(repeating: built, count: 5))

      let bundle = "\(directory)/bundle.tar"
      try await store.bundle(
        [.amd64: (Array(stored.values), [])],
        release: Self.release,
        to: bundle
      )
      let unpacked = try await Self.ensure(
        Self.components,
        [.bundle(bundle)],
        cache: "\(directory)/b"
      )
      let kubelet = try #require(unpacked[.kubelet])
      #expect(Files.names(in: kubelet.path.parentDirectory) == ["hyperkube"])
      #expect(unpacked.values.map(\.digest) == Array(repeating: built.digest, count: 5))
    }
  }
}
