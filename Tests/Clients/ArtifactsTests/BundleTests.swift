// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite("Bundles for places without a network", .needsLinux) struct BundleTests {
  private static let release = KubernetesVersion(1, 20, 2)

  /// Writes a bundle with a binary and an image, and returns its path.
  private static func bundle(in directory: String) async throws -> String {
    try Files.write(Array("a kubelet".utf8), to: "\(directory)/kubelet")
    let artifact = StoredArtifact(
      name: .kubelet,
      version: release.description,
      architecture: .amd64,
      digest: Digest(of: "a kubelet"),
      size: 9,
      path: "\(directory)/kubelet",
      source: "build"
    )
    let path = "\(directory)/bundle.tar"
    let store = ArtifactStore(cache: "\(directory)/cache")
    try await store.bundle([.amd64: ([artifact], [])], release: release, to: path)
    return path
  }

  @Test func whatWasPackedIsFound() async throws {
    let scratch = try Scratch()
    let path = try await Self.bundle(in: scratch.path)
    let other = ArtifactStore(cache: "\(scratch.path)/other")
    let directories = try await other.opened([.bundle(path)], for: Self.release)
    guard case .directory(let directory) = directories.first else { throw Unexpected() }
    #expect(try Files.read("\(directory)/amd64/kubelet") == Array("a kubelet".utf8))
    let newest = try await other.newestPatch(
      of: Self.release.minor,
      sources: [.bundle(path)],
      progress: { _ in }
    )
    #expect(newest == Self.release)
  }

  @Test func aCutBundleIsCalledIncomplete() async throws {
    let scratch = try Scratch()
    let path = try await Self.bundle(in: scratch.path)
    try Files.write(Array(try Files.read(path).prefix(520)), to: path)
    let failure = await #expect(throws: Failure.self) {
      _ = try await ArtifactStore(cache: scratch.path).opened([.bundle(path)], for: Self.release)
    }
    #expect(failure?.what.contains("is incomplete") == true && failure?.remedy == "copy it again")
  }

  @Test func onlyTheBundleWithTheDigestOfTheSpecOpens() async throws {
    let scratch = try Scratch()
    let path = try await Self.bundle(in: scratch.path)
    let store = ArtifactStore(cache: "\(scratch.path)/other")
    let right = "\(path)@sha256:\(try Files.digest(of: path))"
    #expect(try await store.opened([.bundle(right)], for: Self.release).count == 1)
    let failure = await #expect(throws: Failure.self) {
      _ = try await store.opened([.bundle("\(path)@sha256:\(Digest(of: ""))")], for: Self.release)
    }
    #expect(failure?.what.hasSuffix("is not the one that the spec names") == true)
  }

  @Test func aChangedBundleIsRefused() async throws {
    let scratch = try Scratch()
    let path = try await Self.bundle(in: scratch.path)
    var bytes = try Files.read(path)
    let place = try #require(Data(bytes).firstRange(of: Data("a kubelet".utf8)))
    bytes[place.lowerBound] = 66
    try Files.write(bytes, to: path)
    let failure = await #expect(throws: Failure.self) {
      _ = try await ArtifactStore(cache: "\(scratch.path)/other")
        .opened([.bundle(path)], for: Self.release)
    }
    #expect(failure?.why == "v1.20.2/amd64/kubelet does not match its listed digest")
  }
}

private struct Unexpected: Error {}
