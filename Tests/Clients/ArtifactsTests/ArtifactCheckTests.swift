// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Artifacts

@Suite struct ArtifactCheckTests {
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
        sources: [.published, .mirror("\(site.base)/empty"), .folder("\(site.root)/own")]
      )
      #expect(
        results.map { "\($0.name) \($0.state)" } == [
          "kubelet found", "kubectl differs", "kube-proxy unknown", "kubeadm missing",
          "kube-scheduler missing", "etcd found", "bridge,portmap missing", "cri-dockerd missing",
        ]
      )
      #expect(results[2].detail?.contains("403") == true)
      #expect(results[3].detail == "it exists, but no digest is published for it")
      #expect(LocalFile.names(in: "\(store.cache)/partial").isEmpty)
    }
  }

  @Test func followsRedirectsAndGetsAToken() async throws {
    try await FakeUpstream.with { site in
      try await FakeUpstream.with { other in
        try site.mark("v2/team/a/manifests/1", "redirect", "\(other.base)/v2/b/manifests/1")
        try other.put(Array(Self.index.utf8), at: "v2/b/manifests/1")
        try other.put(Array("sesame".utf8), at: "token")
        #expect(try await Self.states("r.example/team/a:1", site) == [.found, .missing])
        #expect(other.requests.contains("/token?service=a%20b&scope=r:x:pull%2cpush"))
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
