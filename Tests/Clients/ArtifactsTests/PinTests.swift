// SPDX-License-Identifier: Apache-2.0

import Catalog
import TestTraits
import Testing
import Values

@testable import Artifacts

/// A site serves its own runc under the name of a release.
@Suite(.needsLinux, .needsPackages) struct PinTests {
  private static let usual: String = Catalog.standard.fact(.runcVersion, at: Minor(1, 20))
  private static let served = Digest(of: binary("other"))

  private static func serve(_ release: String, on site: FakeUpstream, hasChecksum: Bool) throws {
    let place: String = "opencontainers/runc/releases/download/v\(release)"
    try site.put(binary("other"), at: "\(place)/runc.amd64")
    if hasChecksum { try site.mark("\(place)/runc", "sha256sum", "\(served)  runc.amd64\n") }
  }

  private static func fetch(
    _ pins: Pins,
    _ site: FakeUpstream,
    _ needs: ArtifactRequest.Requirement = .files
  )
    async throws -> Digest?
  {
    var wanted: ArtifactRequest = request(.runc)
    wanted.pins = pins
    wanted.needs = needs
    let stored = try await site.store().ensure(wanted, sources: [.mirror(site.base)]) { _ in }
    return stored[.runc]?.digest
  }

  @Test(arguments: [ArtifactRequest.Requirement.files, .digests])
  func aKnownDigestWinsOverSiteAndCache(needs: ArtifactRequest.Requirement) async throws {
    try await FakeUpstream.with { site in
      try Self.serve(Self.usual, on: site, hasChecksum: true)
      for start in ["http", "the cached http"] {
        let failure = await #expect(throws: Failure.self) {
          try await Self.fetch(Pins(), site, needs)
        }
        #expect(failure?.what.hasPrefix(start) == true)
        #expect(failure?.description.contains("set runc/amd64 in spec.artifacts.digests") == true)
        let trusted = try await Self.fetch(Pins(digests: ["runc/amd64": "source"]), site, needs)
        #expect(trusted == Self.served)
      }
    }
  }

  @Test(arguments: [true, false]) func theSpecNamesReleaseAndDigest(hasChecksum: Bool) async throws
  {
    try await FakeUpstream.with { site in
      try Self.serve("1.99.0", on: site, hasChecksum: hasChecksum)
      let wrong = Pins(versions: ["runc": "1.99.0"], digests: ["runc": "sha256:\(Digest(of: "x"))"])
      let failure = await #expect(throws: Failure.self) { try await Self.fetch(wrong, site) }
      #expect(failure?.what.hasSuffix("does not match its digest in the spec") == true)
      var right: Pins = wrong
      right.digests["runc/amd64"] = "sha256:\(Self.served)"
      let found = try await Self.fetch(right, site)
      #expect(found == Self.served)
    }
  }

  @Test func onlyClustersOfThePublicSitesAskThemForReleases() async throws {
    try await FakeUpstream.with { site in
      let answer: String = #"[{"ref": "refs/tags/v1.2.3"}]"#
      try site.put(Array(answer.utf8), at: "repos/a/b/git/matching-refs/tags/v1")
      func tags(_ sources: ArtifactSource...) async throws -> [String]? {
        let list = ReleaseList.gitHub(project: "a/b", prefix: "v1")
        return try await site.store().announced(in: list, sources: sources, within: .seconds(600))
      }
      #expect(try await tags(.mirror(site.base), .published) == nil)
      #expect(site.requests.isEmpty)
      #expect(try await tags(.directory("/none"), .published) == ["v1.2.3"])
    }
  }
}
