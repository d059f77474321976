// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

/// Directories among other sources of v1.20.2.
@Suite(.needsLinux, .needsPackages) struct SourceOrderTests {
  private static func kubelet(_ release: String) -> [UInt8] { binary("archive\0\(release)\0") }

  private static func ensure(
    _ sources: [ArtifactSource],
    _ upstream: FakeUpstream,
    _ log: EventLog = EventLog()
  ) async throws -> String? {
    try await upstream.store().ensure(request(.kubelet), sources: sources, progress: log.sink)[
      .kubelet
    ]?.source
  }

  @Test(arguments: [true, false])
  func anEarlierMirrorIsAskedOnce(hasIt: Bool) async throws {
    try await FakeUpstream.with { upstream in
      if hasIt { try upstream.put(binary("of the mirror"), as: "kubelet") }
      try upstream.put(Self.kubelet("v1.20.2"), at: "own/kubelet")
      let sources: [ArtifactSource] = [.mirror(upstream.base), .directory("\(upstream.root)/own")]
      // `artifacts check` does not choose.
      #expect(try upstream.store().ready(request(.kubelet), [sources[1]]).count == 1)
      #expect(try await Self.ensure(sources, upstream) == sources[hasIt ? 0 : 1].label)
      let asked = upstream.requests.count
      #expect(try await Self.ensure(sources, upstream) == sources[hasIt ? 0 : 1].label)
      #expect(asked > 0 && upstream.requests.count == asked)
    }
  }

  /// Earlier versions recorded a directory's file for every release that they were asked for.
  @Test(arguments: ["v1.19.4", "v1.20.1"], [true, false])
  func anotherReleaseIsNeverUsed(release: String, isRecorded: Bool) async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(Self.kubelet(release), at: "own/kubelet")
      let path = "\(upstream.root)/own/kubelet"
      let directory = "\(upstream.root)/own"
      if isRecorded {
        let cache = try upstream.store().artifactCache
        let place = cache.cachedPath(.kubelet, request(.kubelet), .directory(directory))
        let artifact = StoredArtifact(
          name: .kubelet,
          version: "v1.20.2",
          architecture: .amd64,
          digest: Digest(of: Self.kubelet(release)),
          size: Self.kubelet(release).count,
          path: path,
          source: "folder \(directory)"
        )
        try Files.makeDirectory(place.parentDirectory)
        let status = try #require(FileStatus(of: path))
        try cache.write(ArtifactCache.Record(artifact: artifact, status: status), beside: place)
      }
      let mirror = ArtifactSource.mirror(upstream.base)
      let failure = await #expect(throws: Failure.self) {
        try await Self.ensure([mirror, .directory(directory)], upstream)
      }
      #expect(failure?.why?.contains("\(path) is \(release), not v1.20.2") == true)
      #expect(failure?.remedy?.contains("correct kubernetes.version") == true)
      #expect(try upstream.store().list().map(\.version) == [release])

      try upstream.put(binary("of the mirror"), as: "kubelet")
      let log = EventLog()
      #expect(
        try await Self.ensure([.directory(directory), mirror], upstream, log) == mirror.label
      )
      #expect(log.notes == ["\(path) is \(release), not v1.20.2, so a later source is used"])
    }
  }

  @Test(arguments: [
    ("\0v1.33.5-eks-113cf36\0", ["v1.33.5"]), ("\0v1.20.2\0v1.20.2\0", ["v1.20.2"]),
    ("\0v1.20.0.go\0/v1.20.0\0 v1.2.3 ", []), ("\0v0.0.0-master\0", []), ("\0v1.20.2", []),
    ("", []),
  ])
  func readsTheReleaseOfABinary(text: String, releases: [String]) {
    #expect(EmbeddedVersion.all(in: Array(text.utf8)).map(\.description) == releases)
  }

  @Test(arguments: [("3.4.23", true), ("3.5.9", true), ("3.3.27", true), ("3.0.0", false)])
  func anyEtcdIsUsedWithItsRelease(release: String, isKnown: Bool) async throws {
    var bytes: [UInt8] = Array(binary("").prefix(64)) + [UInt8](repeating: 0, count: 72)
    // One writable segment has the whole file, and a variable at 120 with the text at 136.
    let fields: [Int: Int] = [
      32: 64, 54: 56, 56: 1, 64: 1, 68: 6, 96: 255, 120: 136, 128: release.count,
    ]
    for (place, value) in fields { bytes[place] = UInt8(value) }
    let executable: [UInt8] = bytes + release.utf8
    try await withScratchDirectory { directory in
      try Files.write(executable, to: "\(directory)/etcd")
      let found = ArtifactStore(cache: "\(directory)/cache").ready(
        request(.etcd),
        [.directory(directory)]
      )
      let etcd: StoredArtifact = try #require(found[.etcd])
      #expect(etcd.release == (isKnown ? KubernetesVersion(release) : nil))
      // Earlier builds share the cache, and skip a file whose `releases` lack that of Kubernetes.
      let cache = ArtifactCache(directory: "\(directory)/programs")
      for _ in 0..<2 {
        #expect(
          cache.find(.etcd, request(.etcd), from: .directory(directory))?.release == etcd.release
        )
      }
      let path: String = cache.cachedPath(.etcd, request(.etcd), .directory(directory)) + ".json"
      let record: JSONValue = try #require(JSONValue.parse(try Files.read(path)))
      let keys: [String] = ["artifact", "status", "releases", "etcdReleases"]
      #expect(keys.filter { record[$0] == nil } == ["releases"])
      #expect(record["artifact"]?["version"]?.string == request(.etcd).version(of: .etcd))
    }
  }

  @Test func aDirectoryThatCannotBeReadDiffersFromOneWithoutImages() async throws {
    try await withScratchDirectory { scratch in
      let directory = "\(scratch)/source"
      let source = ArtifactSource.directory(directory)
      #expect(source.unreadDirectory == directory)
      try Files.makeDirectory(directory)
      #expect(source.unreadDirectory == directory)
      try Files.makeDirectory("\(directory)/amd64/images")
      #expect(source.unreadDirectory == nil)
      #expect(symlink("\(scratch)/unmounted", "\(directory)/images") == 0)
      #expect(source.unreadDirectory == "\(directory)/images")
    }
  }

  @Test(arguments: [(false, "no snapshots"), (true, "`restore` needs etcdutl")])
  func saysWhatMissingToolsOfEtcdCost(hasEtcdctl: Bool, note: String) async throws {
    try await withScratchDirectory { directory in
      if hasEtcdctl { try Files.write(binary(""), to: "\(directory)/etcdctl") }
      let log = EventLog()
      _ = try await ArtifactStore(cache: "\(directory)/cache")
        .ensure(request(.etcdctl, .etcdutl), sources: [.directory(directory)], progress: log.sink)
      #expect(log.notes.count == 1 && log.notes.allSatisfy { $0.contains(note) })
    }
  }
}

@Suite(.enabled(if: getenv("KUBEWRIGHT_PROGRAMS") != nil, "KUBEWRIGHT_PROGRAMS names no directory"))
struct EmbeddedVersionRealBinaryTests {
  @Test func readsWhatEtcdReports() async throws {
    let path = String(cString: try #require(getenv("KUBEWRIGHT_PROGRAMS"))) + "/etcd"
    let words = try await Tool.output(path, ["--version"], purpose: "asking etcd")
      .split(whereSeparator: \.isWhitespace)
    let reported = try #require(words.compactMap { KubernetesVersion(String($0)) }.first)
    #expect(EtcdRelease(bytes: try Files.read(path)).all == [reported])
  }

  @Test(arguments: ["kubelet", "kube-apiserver", "kube-proxy"])
  func readsWhatTheBinaryReports(name: String) async throws {
    let path = String(cString: try #require(getenv("KUBEWRIGHT_PROGRAMS"))) + "/\(name)"
    let words = try await Tool.output(path, ["--version"], purpose: "asking \(name)")
      .split(whereSeparator: \.isWhitespace)
    let reported = try #require(words.last.flatMap { KubernetesVersion.reported(String($0)) })
    #expect(EmbeddedVersion.all(in: try Files.read(path)) == [reported])
  }
}
