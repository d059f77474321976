// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct MirrorTests {
  @Test func fetchesOnceAndThenUsesTheCache() async throws {
    try await FakeUpstream.with { upstream in
      let kubelet = binary("kubelet")
      try upstream.put(kubelet, as: "kubelet")
      try upstream.put(binary("kubectl"), as: "kubectl")
      try await putArchives(upstream)
      try await withScratchDirectory { cache in
        let store = ArtifactStore(hurried: cache)
        let wanted = request(.kubelet, .kubectl, .etcd, .etcdctl, .bridge, .loopback, .pause)
        let sources = [ArtifactSource.mirror(upstream.base)]
        let first = try await store.ensure(wanted, sources: sources, progress: EventLog().sink)

        #expect(
          Set(first.keys) == [.kubelet, .kubectl, .etcd, .etcdctl, .bridge, .loopback]
        )
        let stored = try #require(first[.kubelet])
        #expect(stored.digest == Digest(of: kubelet))
        #expect(stored.size == kubelet.count)
        #expect(stored.version == "v1.20.2")
        #expect(stored.url == "\(upstream.base)/v1.20.2/bin/linux/amd64/kubelet")
        #expect(try Files.read(stored.path) == kubelet)
        #expect(first[.etcd]?.version == "v3.4.13")
        // A host that downloads it extracts it from the archive.
        #expect(
          first[.etcd]?.url?.hasSuffix("linux-amd64.tar.gz#etcd-v3.4.13-linux-amd64/etcd") == true
        )
        #expect(try Files.read(try #require(first[.bridge]).path) == binary("bridge"))
        #expect(Files.names(in: "\(cache)/partial").isEmpty)

        let asked = upstream.requests.count
        let second = try await store.ensure(wanted, sources: sources, progress: EventLog().sink)
        #expect(second == first)
        #expect(upstream.requests.count == asked)
        #expect(store.list() == first.values.sorted { $0.path < $1.path })
      }
    }
  }

  @Test func reportsChangedReleasesAndKeepsTheCache() async throws {
    try await FakeUpstream.with { upstream in
      let kubelet = binary("kubelet")
      try upstream.put(kubelet, as: "kubelet")
      try upstream.put(binary("kubectl"), as: "kubectl")
      try await putArchives(upstream)
      try await withScratchDirectory { cache in
        let store = ArtifactStore(hurried: cache)
        let wanted = request(.kubelet, .kubectl, .bridge, .loopback)
        let sources = [ArtifactSource.mirror(upstream.base)]
        let stored = try await store.ensure(wanted, sources: sources, progress: EventLog().sink)
        let confirm = {
          try await store.confirm(stored, wanted, sources: sources, progress: EventLog().sink)
        }
        try await confirm()
        // It fetches only digests.
        #expect(upstream.requests.filter { $0.hasSuffix("/kubelet") }.count == 1)

        let other = binary("another kubelet")
        try upstream.put(other, as: "kubelet")
        try await putArchives(upstream, "again")
        let failure = try #require(await #expect(throws: Failure.self) { try await confirm() })
        #expect(failure.kind == .artifact)
        #expect(failure.what.hasPrefix("mirror \(upstream.base) has changed 2 files"))
        let why = try #require(failure.why)
        #expect(
          why.contains(
            "/kubelet\npublished now: \(Digest(of: other))\nfetched:       \(Digest(of: kubelet))"
          )
        )
        #expect(why.contains("cni-plugins-linux-amd64-v0.8.7.tgz\n") && !why.contains("kubectl"))
        let paths = try [ArtifactName.kubelet, .bridge, .loopback].map {
          try #require(stored[$0]).path
        }
        for path in paths { #expect(failure.remedy?.contains(path) == true) }

        // The cache does not change until somebody removes the files that the failure names.
        #expect(
          try await store.ensure(wanted, sources: sources, progress: EventLog().sink) == stored
        )
        for path in paths { try Files.remove(path) }
        let renewed = try await store.ensure(wanted, sources: sources, progress: EventLog().sink)
        #expect(renewed[.kubelet]?.digest == Digest(of: other))
        try await store.confirm(renewed, wanted, sources: sources, progress: EventLog().sink)
      }
    }
  }

  @Test func notesMissingDigestsAndUnreachableSites() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try await withScratchDirectory { cache in
        let store = ArtifactStore(hurried: cache)
        let sources = [ArtifactSource.mirror(upstream.base)]
        var stored = try await store.ensure(
          request(.kubelet),
          sources: sources,
          progress: EventLog().sink
        )
        try Files.remove("\(upstream.root)/v1.20.2/bin/linux/amd64/kubelet.sha256")
        let log = EventLog()
        try await store.confirm(stored, request(.kubelet), sources: sources, progress: log.sink)
        #expect(log.notes == ["\(stored[.kubelet]?.url ?? "") no longer has a published digest"])

        let asked = upstream.requests.count
        stored[.kubelet]?.source = "mirror http://127.0.0.1:1"
        let dead = EventLog()
        try await store.confirm(
          stored,
          request(.kubelet),
          sources: sources + [.mirror("http://127.0.0.1:1"), .directory("/nowhere"), .build],
          progress: dead.sink
        )
        #expect(
          dead.notes == ["127.0.0.1:1 cannot be reached to check whether its files have changed"]
        )
        #expect(upstream.requests.count == asked)
      }
    }
  }

  @Test func concurrentRunsFetchOnce() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try await withScratchDirectory { cache in
        let store = ArtifactStore(hurried: cache)
        let sources = [ArtifactSource.mirror(upstream.base)]
        async let one = store.ensure(
          request(.kubelet),
          sources: sources,
          progress: EventLog().sink
        )
        async let other = store.ensure(
          request(.kubelet),
          sources: sources,
          progress: EventLog().sink
        )
        let first = try await one
        let second = try await other
        #expect(first == second)
        #expect(upstream.requests.filter { $0.hasSuffix("/kubelet") }.count == 1)
      }
    }
  }

  @Test func rejectsAWrongDigest() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try upstream.put(binary("tampered"), at: "v1.20.2/bin/linux/amd64/kubelet")
      try await expectNothingCached(upstream, says: "does not match its published digest")
    }
  }

  @Test func rejectsABinaryOfAnotherArchitecture() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet", for: .x86), as: "kubelet")
      try await expectNothingCached(upstream, says: "built for 386, not for amd64")
    }
  }

  @Test func rejectsAFileThatIsNotABinary() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Array("<html>not found</html>".utf8), as: "kubelet")
      try await expectNothingCached(upstream, says: "not a Linux binary")
    }
  }

  @Test func requiresAPublishedDigest() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), at: "v1.20.2/bin/linux/amd64/kubelet")
      try await expectNothingCached(upstream, says: "no digest is published")
      // The only request is the one for its first byte.
      #expect(upstream.requests.count { $0.hasSuffix("/kubelet") } == 1)
    }
  }

  @Test func reportsAMissingFile() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(
        Array(Digest(of: "").hex.utf8),
        at: "v1.20.2/bin/linux/amd64/kubelet.sha256"
      )
      try await expectNothingCached(upstream, says: "kubelet does not exist")
    }
  }

  @Test func doesNotCacheAPartialDownload() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary(String(repeating: "x", count: 100_000)), as: "kubelet")
      try upstream.mark("v1.20.2/bin/linux/amd64/kubelet", "cut")
      try await expectNothingCached(upstream, says: "kubelet:")
    }
  }

  @Test(arguments: [["cut-once"], ["cut-once", "no-range"]])
  func resumesAnInterruptedDownload(faults: [String]) async throws {
    try await FakeUpstream.with { upstream in
      let kubelet = binary(String(repeating: "x", count: 100_000) + "end")
      try upstream.put(kubelet, as: "kubelet")
      for fault in faults { try upstream.mark("v1.20.2/bin/linux/amd64/kubelet", fault) }
      try await withScratchDirectory { cache in
        let found = try await ArtifactStore(hurried: cache).ensure(
          request(.kubelet),
          sources: [.mirror(upstream.base)],
          progress: EventLog().sink
        )
        #expect(found[.kubelet]?.digest == Digest(of: kubelet))
      }
    }
  }

  @Test func triesTheNextSourceIfOneCannotBeReached() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try await withScratchDirectory { cache in
        let log = EventLog()
        let found = try await ArtifactStore(hurried: cache).ensure(
          request(.kubelet),
          sources: [.mirror("http://127.0.0.1:1"), .mirror(upstream.base)],
          progress: log.sink
        )
        #expect(found[.kubelet]?.source == "mirror \(upstream.base)")
        #expect(log.notes == ["127.0.0.1:1 cannot be reached"])
      }
    }
  }

  @Test(arguments: [
    "http://mirror.example/k8s", "ftp://127.0.0.1/", "file:///etc", "http://127.0.0.1.example/",
    "http://127.0.0.1@example/", "https://mirror.example/a b",
  ])
  func rejectsUnencryptedMirrors(base: String) async throws {
    let failure = await #expect(throws: Failure.self) {
      try await ArtifactStore(cache: "/nonexistent/cache").newestAvailable(
        candidates: [KubernetesVersion(1, 36, 2)],
        sources: [.mirror(base)],
        progress: EventLog().sink
      )
    }
    #expect(failure?.kind == .invalidInput)
  }

  /// The site's answer counts only if it is a release of that minor.
  @Test(arguments: [("v1.20.15\n", true), ("v1.21.1\n", false), ("<html>", false)])
  func readsTheNewestPatchRelease(answer: String, isValid: Bool) async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Array(answer.utf8), at: "release/stable-1.20.txt")
      try await withScratchDirectory { cache in
        let store = ArtifactStore(hurried: cache)
        let found = try? await store.newestPatch(
          of: Minor(1, 20),
          sources: [.mirror(upstream.base)],
          progress: EventLog().sink
        )
        #expect(found == (isValid ? KubernetesVersion(1, 20, 15) : nil))
      }
    }
  }

  @Test func onlyTheSourceOfTheRunningReleaseIsAskedForAPatch() async throws {
    try await FakeUpstream.with { upstream in
      let store = try upstream.store()
      func patch(_ sources: [ArtifactSource]) async -> KubernetesVersion? {
        await store.announcedPatch(
          after: KubernetesVersion(1, 20, 2),
          sources: sources,
          within: .seconds(600)
        )
      }
      let mirror = ArtifactSource.mirror(upstream.base + "/other")
      try upstream.put(Array("v1.20.15\n".utf8), at: "release/stable-1.20.txt")
      for first in [.bundle("/none.tar"), .build, .mirror("http://127.0.0.1:1"), mirror] {
        #expect(await patch([first, .published]) == nil, "\(first)")
      }
      #expect(upstream.requests.count == 1, "only the mirror without a list was asked, once")
      try await withScratchDirectory { directory in
        #expect(await patch([.directory(directory), .published]) == nil)
        try upstream.put(binary("kubelet"), as: "kubelet")
        _ = try await store.ensure(request(.kubelet), sources: [.published]) { _ in }
        #expect(await patch([.directory(directory), .published]) == KubernetesVersion(1, 20, 15))
      }
    }
  }

  private func expectNothingCached(_ upstream: FakeUpstream, says text: String) async throws {
    try await withScratchDirectory { cache in
      let failure = await #expect(throws: Failure.self) {
        try await ArtifactStore(hurried: cache).ensure(
          request(.kubelet),
          sources: [.mirror(upstream.base)],
          progress: EventLog().sink
        )
      }
      #expect(failure?.kind == .artifact)
      #expect(failure?.description.contains(text) == true, "\(failure?.description ?? "")")
      #expect(ArtifactStore(hurried: cache).list().isEmpty)
    }
  }

  /// Adds archives of etcd and the CNI plugins in the form of their projects.
  private func putArchives(_ upstream: FakeUpstream, _ mark: String = "") async throws {
    try await withScratchDirectory { directory in
      let stem = "etcd-v3.4.13-linux-amd64"
      try Files.makeDirectory("\(directory)/\(stem)")
      for name in ["\(stem)/etcd", "\(stem)/etcdctl", "bridge", "loopback"] {
        try Files.write(
          binary(String(name.split(separator: "/").last ?? "") + mark),
          to: "\(directory)/\(name)"
        )
      }
      for (archive, members) in [("etcd", [stem]), ("cni", ["./bridge", "./loopback"])] {
        _ = try await Tool.output(
          "tar",
          ["-czf", "\(archive).tgz"] + members,
          directory: directory,
          purpose: "packing"
        )
      }
      let etcd = try Files.read("\(directory)/etcd.tgz")
      let etcdPlace = "etcd-io/etcd/releases/download/v3.4.13"
      try upstream.put(etcd, at: "\(etcdPlace)/\(stem).tar.gz")
      try upstream.put(
        Array(
          "\(Digest(of: "other"))  \(stem).tar.gz.asc\n\(Digest(of: etcd))  \(stem).tar.gz\n".utf8
        ),
        at: "\(etcdPlace)/SHA256SUMS"
      )
      let plugins = try Files.read("\(directory)/cni.tgz")
      let file = "cni-plugins-linux-amd64-v0.8.7.tgz"
      let place = "containernetworking/plugins/releases/download/v0.8.7"
      try upstream.put(plugins, at: "\(place)/\(file)")
      try upstream.put(
        Array("\(Digest(of: plugins))  \(file)\n".utf8),
        at: "\(place)/\(file).sha256"
      )
    }
  }
}
