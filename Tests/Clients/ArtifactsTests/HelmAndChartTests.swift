// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct HelmAndChartTests {
  private let release = KubernetesVersion(1, 34, 3)
  private static let mac = OperatorMachine(system: .darwin, architecture: .arm64)

  @Test(arguments: [true, false])
  func helmIsVerifiedAndFetchedOnce(isIntact: Bool) async throws {
    try await FakeUpstream.with { site in
      let pins = Pins(versions: ["helm": "4.2.0"], digests: ["helm/darwin-arm64": "source"])
      let name = "helm-v4.2.0-darwin-arm64.tar.gz"
      try site.put(Array("program".utf8), at: "darwin-arm64/helm")
      _ = try await LocalCommand(["tar", "-czf", name, "darwin-arm64"], directory: site.root)
        .outcome()
      let digest = isIntact ? try Files.digest(of: "\(site.root)/\(name)") : Digest(of: "other")
      try site.put(Array("\(digest)\n".utf8), at: "\(name).sha256")
      let store = ArtifactStore(cache: "\(site.root)/cache")
      func fetch() async throws -> [UInt8] {
        try Files.read(
          try await store.path(
            of: .helm,
            for: Self.mac,
            release: release,
            pins: pins,
            sources: [.mirror(site.base)]
          ) {
            _ in
          }
        )
      }
      guard isIntact else {
        let failure = await #expect(throws: Failure.self) { try await fetch() }
        #expect(failure?.what.contains("does not match its published digest") == true)
        return
      }
      for _ in 1...2 { #expect(try await fetch() == Array("program".utf8)) }
      #expect(site.requests == ["/\(name).sha256", "/\(name)"])
    }
  }

  @Test(arguments: [
    ("v4.0.0-0123456789ab", true), ("v4.0.0", false), (OperatorTool.helm.version(Pins()), false),
    (OperatorTool.helm.version(Pins()) + "-0123456789ab", false),
  ])
  func aPreviousHelmCountsOnlyIfItHasMatchedItsPin(_ name: String, _ isUsed: Bool) async throws {
    try await FakeUpstream.with { site in
      let source = ArtifactSource.mirror(site.base)
      let directory = "cache/helm/\(name)/\(source.directoryName)"
      try site.put(Array("program".utf8), at: "\(directory)/darwin-arm64/helm")
      let store = ArtifactStore(cache: "\(site.root)/cache")
      func find(in source: ArtifactSource) async throws -> String {
        try await store.path(
          of: .helm,
          for: Self.mac,
          release: release,
          pins: Pins(),
          sources: [source]
        ) {
          _ in
        }
      }
      let path = "\(site.root)/\(directory)/darwin-arm64/helm"
      #expect((try? await find(in: source)) == (isUsed ? path : nil))
      #expect(try await find(in: .directory("\(site.root)/\(directory)")) == path)
    }
  }

  @Test func aChartIsPulledOnceAndMustHaveItsDigest() async throws {
    let scratch = try Scratch()
    let store = ArtifactStore(cache: scratch.path)
    var pulls = 0
    func fetch(digest: Digest?, known: Digest? = nil) async throws -> String {
      let archive = ChartArchive(repository: "oci://r", name: "a", version: "1.0.0", digest: digest)
      return try await store.chart(archive, known: known, release: release, sources: []) { _ in
      } pull: {
        pulls += 1
        try Files.write(Array("chart".utf8), to: "\($0)/a-1.0.0.tgz")
      }
    }
    #expect(try await fetch(digest: nil) == fetch(digest: Digest(of: "chart")))
    #expect(pulls == 1)
    let failure = await #expect(throws: Failure.self) { try await fetch(digest: Digest(of: "x")) }
    #expect(failure?.what == "the chart a 1.0.0 of oci://r does not match its digest in the spec")
    let other = Digest(of: "x")
    let refusal = await #expect(throws: Failure.self) { try await fetch(digest: nil, known: other) }
    #expect(refusal?.what.hasSuffix("does not match the digest that Kubewright pins") == true)
    #expect(try await fetch(digest: Digest(of: "chart"), known: other) == fetch(digest: nil))
  }
}
