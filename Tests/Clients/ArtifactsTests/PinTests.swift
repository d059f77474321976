// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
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

  @Test(arguments: [ArtifactRequest.Requirement.files, .digests])
  func resticIsUnpackedHereForHostsAndOperators(needs: ArtifactRequest.Requirement) async throws {
    try await FakeUpstream.with { site in
      let place = "restic/restic/releases/download/v1.2.3"
      let names = ["restic_1.2.3_linux_amd64", "restic_1.2.3_darwin_arm64"]
      for name in names { try site.put(binary(name), at: "\(place)/\(name)") }
      let publish = ["-c", "bzip2 restic_* && sha256sum restic_* >SHA256SUMS"]
      _ = try await Tool.output("sh", publish, directory: "\(site.root)/\(place)", purpose: "")
      var wanted: ArtifactRequest = request(.restic)
      wanted.pins = Pins(versions: ["restic": "1.2.3"])
      wanted.needs = needs
      let store = try site.store()
      let stored = try await store.ensure(wanted, sources: [.mirror(site.base)]) { _ in }
      #expect(stored[.restic]?.digest == Digest(of: binary(names[0])))
      #expect(stored[.restic]?.urlForHosts == nil)
      let own = try await store.path(
        of: .restic,
        for: OperatorMachine(system: .darwin, architecture: .arm64),
        release: wanted.version,
        pins: wanted.pins,
        sources: [.mirror(site.base)]
      ) { _ in }
      #expect(try Files.read(own) == binary(names[1]))
      #expect(access(own, X_OK) == 0)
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
