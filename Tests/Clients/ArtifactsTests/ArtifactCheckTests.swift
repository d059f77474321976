// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts
@testable import Catalog

@Suite(.needsLinux, .needsPackages) struct ArtifactCheckTests {
  private static let index = """
    {"manifests": [{"digest": "sha256:1", "platform": {"os": "linux", "architecture": "amd64"}},
     {"digest": "sha256:2", "platform": {"os": "windows", "architecture": "arm64"}}]}
    """

  /// Returns the states for amd64 and arm64, with `paths` of the site as the registry's mirrors.
  private static func states(
    _ image: String,
    _ site: FakeUpstream,
    paths: [String] = [""]
  ) async throws -> [Availability.State] {
    try await ArtifactCheck(site.store()).images([image], for: [.amd64, .arm64]) { _ in
      paths.map { RegistryEndpoint(host: String(site.base.urlHost), path: $0, isSecure: false) }
    }.map(\.state)
  }

  @Test func tellsMissingFilesFromThoseThatCannotBeAsked() async throws {
    try await FakeUpstream.with { site in
      let place = "v1.36.3/bin/linux/amd64"
      for name in ["kubelet", "kubectl", "kube-proxy"] {
        try site.put(binary(String(repeating: "x", count: 200_000)), as: name, version: "v1.36.3")
      }
      try site.mark("\(place)/kubelet", "no-range")
      try site.mark("\(place)/kube-proxy", "status", "403")
      try site.put(binary(""), at: "\(place)/kubeadm")
      try site.put(binary(""), at: "own/etcd")
      let store = try site.store()
      let results = try await ArtifactCheck(store).files(
        request(
          .kubelet,
          .kubectl,
          .proxy,
          .kubeadm,
          .scheduler,
          .etcd,
          .bridge,
          .portmap,
          .pause,
          .criDockerd,
          version: KubernetesVersion(1, 36, 3)
        ),
        sources: [.published, .mirror("\(site.base)/empty"), .directory("\(site.root)/own")]
      )
      #expect(
        results.map { "\($0.name) \($0.state)" } == [
          "kubelet found", "kubectl differs", "kube-proxy unknown", "kubeadm missing",
          "kube-scheduler missing", "etcd found", "bridge,portmap missing", "cri-dockerd missing",
        ]
      )
      #expect(results[2].detail?.contains("403") == true)
      #expect(results[3].detail == "it exists, but no digest is published for it")
      #expect(Files.names(in: "\(store.cache)/partial").isEmpty)
    }
  }

  /// flannel publishes no checksum, and gVisor only a SHA-512.
  @Test(
    arguments: [
      ("pinned", nil, .found), ("altered", nil, .differs), ("pinned", "cut-once", .found),
      ("pinned", "cut", .unknown),
    ] as [(String, String?, Availability.State)]
  )
  func hashesPinnedFilesWithoutASHA256Checksum(
    content: String,
    fault: String?,
    state: Availability.State
  ) async throws {
    try await FakeUpstream.with { site in
      let pin = "sha256:\(Digest(of: binary("pinned")))"
      let wanted = ArtifactRequest(
        version: KubernetesVersion(1, 36, 3),
        architecture: .amd64,
        pins: Pins(
          versions: ["flannel": "0.1.0", "gvisor": "1.0"],
          digests: ["flannel": pin, "gvisor": pin]
        ),
        needed: [.flanneld, .gvisor]
      )
      let gvisor = "gvisor/releases/release/1.0/x86_64/gvisor.tar.zstd"
      try site.mark(gvisor, "sha512", String(repeating: "a", count: 128))
      for path in ["flannel-io/flannel/releases/download/v0.1.0/flanneld-amd64", gvisor] {
        try site.put(binary(content), at: path)
        if let fault { try site.mark(path, fault) }
      }
      let store = try site.store()
      let results = try await ArtifactCheck(store).files(wanted, sources: [.published])
      #expect(results.map(\.state) == [state, state], "\(results)")
      #expect(Files.names(in: "\(store.cache)/partial").isEmpty)
    }
  }

  @Test(
    arguments: [
      ("a-1.0.tgz", "pinned", .found), ("BASE/charts/a-1.0.tgz", "pinned", .found),
      ("a-1.0.tgz", "altered", .differs), ("extra-a-1.0.tgz", "pinned", .missing),
      ("gone/a-1.0.tgz", "pinned", .missing), ("file:///a-1.0.tgz", "pinned", .unknown),
    ] as [(String, String, Availability.State)]
  )
  func findsChartsInTheIndexAndHashesThem(
    link: String,
    content: String,
    state: Availability.State
  ) async throws {
    try await FakeUpstream.with { site in
      let index = "entries:\n  a:\n  - urls:\n    - \(link.replacing("BASE", with: site.base))\n"
      try site.put(Array(index.utf8), at: "charts/index.yaml")
      try site.put(Array(content.utf8), at: "charts/a-1.0.tgz")
      let pin = ChartPin(
        repository: "\(site.base)/charts",
        chart: "a",
        file: "a-1.0.tgz",
        digest: Digest(of: "pinned")
      )
      #expect(try await ArtifactCheck(site.store()).charts([pin]).map(\.state) == [state])
    }
  }

  @Test func theCheckOfTheCatalogCoversEveryPin() {
    let files: [String] = Catalog.publishedArchitectures
      .flatMap { DownloadSite.official.releasesOfCatalog(for: $0) }
      .filter { $0.pinned != nil }.map(\.url)
    let charts: [String] = ChartPin.all.map { "\($0.repository)/\($0.file)" }
    let pins = Set(PublishedArtifact.table.records.filter { $0.value.digest != nil }.keys)
    #expect(pins.count > 100)
    #expect(pins.subtracting(files + charts + Catalog.standard.images).sorted() == [])
  }

  @Test func followsRedirectsAndGetsAToken() async throws {
    try await FakeUpstream.with { site in
      try await FakeUpstream.with { other in
        try site.mark("v2/team/a/manifests/1", "redirect", "\(other.base)/v2/b/manifests/1")
        try other.put(Array(Self.index.utf8), at: "v2/b/manifests/1")
        try other.put(Array("sesame".utf8), at: "token")
        #expect(try await Self.states("r.example/team/a:1", site) == [.found, .missing])
        #expect(other.requests.contains("/token?service=a%20b&scope=r:x:pull%2Cpush"))
      }
    }
  }

  @Test func readsTheArchitectureOfAnImageWithoutAnIndex() async throws {
    try await FakeUpstream.with { site in
      let config = #"{"os": "linux", "architecture": "arm64"}"#
      let manifest = #"{"config": {"digest": "sha256:\#(Digest(of: config))"}}"#
      let digest = "sha256:\(Digest(of: manifest))"
      try site.put(Array(config.utf8), at: "v2/library/a/blobs/sha256:\(Digest(of: config))")
      try site.put(Array(manifest.utf8), at: "v2/library/a/manifests/\(digest)")
      #expect(try await Self.states("a:1@\(digest)", site) == [.missing, .found])
    }
  }

  @Test(
    arguments: [
      ("", .missing), ("401", .unknown), ("429 429 429 429", .unknown), ("200", .unknown),
    ] as [(String, Availability.State)]
  )
  func tellsMissingImagesFromThoseThatCannotBeAsked(
    statuses: String,
    state: Availability.State
  ) async throws {
    try await FakeUpstream.with { site in
      try site.mark("v2/a/manifests/1", "status", statuses)
      #expect(try await Self.states("r.example/a:1", site) == [state, state])
    }
  }

  @Test func triesMirrorsInOrderAndComparesDigests() async throws {
    try await FakeUpstream.with { site in
      try site.put(Array(Self.index.utf8), at: "v2/second/pause/manifests/3.9")
      let states = try await Self.states("registry.k8s.io/pause:3.9", site, paths: ["a", "second"])
      #expect(states == [.differs, .missing])
    }
  }
}
