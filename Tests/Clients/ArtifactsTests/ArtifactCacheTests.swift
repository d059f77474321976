// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct ArtifactCacheTests {
  @Test func usesADirectoryInPlace() async throws {
    try await withScratchDirectory { directory in
      try Files.makeDirectory("\(directory)/amd64")
      try Files.write(binary("general"), to: "\(directory)/kubelet")
      try Files.write(binary("for amd64"), to: "\(directory)/amd64/kubelet")
      try Files.write(binary("scheduler"), to: "\(directory)/kube-scheduler")
      try Files.write(Array("an archive".utf8), to: "\(directory)/pause.tar")
      try await withScratchDirectory { cache in
        let store = ArtifactStore(cache: cache)
        let found = try await store.ensure(
          request(.kubelet, .scheduler, .pause, .busybox),
          sources: [.directory(directory)],
          progress: EventLog().sink
        )
        #expect(found[.kubelet]?.path == "\(directory)/amd64/kubelet")
        #expect(found[.kubelet]?.source == "folder \(directory)")
        #expect(found[.scheduler]?.path == "\(directory)/kube-scheduler")
        #expect(found[.pause]?.digest == Digest(of: "an archive"))
        #expect(found[.busybox] == nil)

        try Files.write(binary("a newer one"), to: "\(directory)/amd64/kubelet")
        let again = try await store.ensure(
          request(.kubelet),
          sources: [.directory(directory)],
          progress: EventLog().sink
        )
        #expect(again[.kubelet]?.digest == Digest(of: binary("a newer one")))
      }
    }
  }

  @Test func ignoresBinariesOfAnotherArchitecture() async throws {
    try await withScratchDirectory { directory in
      try Files.write(binary("kubelet"), to: "\(directory)/kubelet")
      let failure = await #expect(throws: Failure.self) {
        try await ArtifactStore(cache: "\(directory)/cache").ensure(
          request(.kubelet, architecture: .arm64),
          sources: [.directory(directory)],
          progress: EventLog().sink
        )
      }
      #expect(failure?.kind == .artifact)
      #expect(
        failure?.description.contains("no source has kubelet for Kubernetes v1.20.2 on arm64")
          == true
      )
    }
  }

  @Test func usesTheFirstSourceThatHasABinary() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet of the mirror"), as: "kubelet")
      try upstream.put(binary("kubectl of the mirror"), as: "kubectl")
      try await withScratchDirectory { directory in
        try Files.write(binary("kubelet of the directory"), to: "\(directory)/kubelet")
        let found = try await ArtifactStore(cache: "\(directory)/cache").ensure(
          request(.kubelet, .kubectl),
          sources: [.directory(directory), .mirror(upstream.base)],
          progress: EventLog().sink
        )
        #expect(found[.kubelet]?.source == "folder \(directory)")
        #expect(found[.kubectl]?.source == "mirror \(upstream.base)")
      }
    }
  }

  /// What can happen to a cached file, and whether it is then fetched again.
  enum Change: CaseIterable {
    case touched, recordDamaged, recordCut, recordGone, changed, truncated, gone

    var needsDownload: Bool { self != .touched }
  }

  @Test(arguments: Change.allCases)
  func fetchesDamagedFilesAgain(change: Change) async throws {
    try await FakeUpstream.with { upstream in
      let kubelet = binary("kubelet")
      try upstream.put(kubelet, as: "kubelet")
      try await withScratchDirectory { cache in
        let store = ArtifactStore(cache: cache)
        let sources = [ArtifactSource.mirror(upstream.base)]
        let first = try await store.ensure(
          request(.kubelet),
          sources: sources,
          progress: EventLog().sink
        )
        let path = try #require(first[.kubelet]).path
        switch change {
        case .touched: try Files.write(kubelet, to: path)
        case .recordDamaged: try Files.write([0xff, 0x00, 0x7b], to: "\(path).json")
        case .recordCut:
          try Files.write(
            Array(try Files.read("\(path).json").prefix(40)),
            to: "\(path).json"
          )
        case .recordGone: try Files.remove("\(path).json")
        case .changed:
          // The cache goes by size and time, and the kernel's clock for files ticks in milliseconds.
          let cached = try #require(FileStatus(of: path))
          repeat {
            try Files.write(binary("KUBELET"), to: path)
          } while FileStatus(of: path) == cached
        case .truncated: try Files.write(Array(kubelet.prefix(30)), to: path)
        case .gone: try Files.remove(path)
        }
        let asked = upstream.requests.count
        let second = try await store.ensure(
          request(.kubelet),
          sources: sources,
          progress: EventLog().sink
        )
        #expect(second == first)
        #expect(try Files.read(path) == kubelet)
        #expect((upstream.requests.count > asked) == change.needsDownload)
        #expect(store.list() == [try #require(first[.kubelet])])
      }
    }
  }

  @Test func removesOnlyCachedFilesThatNobodyUses() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try upstream.put(binary("kubectl"), as: "kubectl")
      try await withScratchDirectory { directory in
        try Files.write(binary("scheduler"), to: "\(directory)/kube-scheduler")
        let store = ArtifactStore(cache: "\(directory)/cache")
        let sources: [ArtifactSource] = [.directory(directory), .mirror(upstream.base)]
        let log = EventLog()
        let all = try await store.ensure(
          request(.kubelet, .kubectl, .scheduler),
          sources: sources,
          progress: log.sink
        )
        let lastYear = Date(timeIntervalSinceNow: -365 * 86_400)
        let binaries = "\(directory)/cache/programs"
        for name in try FileManager.default.subpathsOfDirectory(atPath: binaries) {
          try FileManager.default.setAttributes(
            [.modificationDate: lastYear],
            ofItemAtPath: "\(binaries)/\(name)"
          )
        }
        _ = try await store.ensure(request(.kubelet), sources: sources, progress: log.sink)
        let yesterday = Date(timeIntervalSinceNow: -86_400)
        let unused = store.unused(since: yesterday)
        #expect(unused == [try #require(all[.kubectl])])
        try await store.remove(unused, unusedSince: yesterday, progress: log.sink)
        #expect(Set(store.list().map(\.name)) == [.kubelet, .scheduler])
        #expect(!Files.exists(unused[0].path) && !Files.exists("\(unused[0].path).json"))
        #expect(Files.exists("\(directory)/kube-scheduler"))
      }
    }
  }

  /// People rename their home, or copy it to a new machine.
  @Test func aCacheMayMove() async throws {
    try await FakeUpstream.with { upstream in
      try upstream.put(binary("kubelet"), as: "kubelet")
      try await withScratchDirectory { directory in
        func kubelet(in cache: String) async throws -> StoredArtifact? {
          try await ArtifactStore(cache: cache).ensure(
            request(.kubelet),
            sources: [.mirror(upstream.base)],
            progress: EventLog().sink
          )[.kubelet]
        }
        var expected = try #require(try await kubelet(in: "\(directory)/old"))
        let asked = upstream.requests.count
        try FileManager.default.moveItem(atPath: "\(directory)/old", toPath: "\(directory)/new")
        expected.path = expected.path.replacing("/old/", with: "/new/")
        #expect(ArtifactStore(cache: "\(directory)/new").list() == [expected])
        #expect(try await kubelet(in: "\(directory)/new") == expected)
        #expect(upstream.requests.count == asked)
      }
    }
  }

  @Test(arguments: Architecture.allCases)
  func readsTheArchitectureOfABinary(architecture: Architecture) {
    #expect(ELFHeader(binary("", for: architecture))?.architecture == architecture)
  }

  @Test(arguments: Architecture.allCases, [true, false])
  func recognizesStaticBinaries(architecture: Architecture, isDynamic: Bool) {
    let bytes = binary("", for: architecture, isDynamic: isDynamic)
    #expect(ELFHeader(bytes)?.isStatic == !isDynamic)
  }

  @Test(arguments: [
    // ELF program headers that are incomplete, far away, at a negative offset, or without a size.
    Array(binary("", isDynamic: true).prefix(63)),
    Array(binary("", isDynamic: true).prefix(150)),
    binary("", isDynamic: true).enumerated().map { $0 == 36 ? 1 : $1 },
    binary("", isDynamic: true).enumerated().map { $0 == 39 ? 0xff : $1 },
    binary("", isDynamic: true).enumerated().map { $0 == 54 ? 0 : $1 },
  ])
  func incompleteHeadersAreNotStatic(bytes: [UInt8]) throws {
    #expect(try #require(ELFHeader(bytes)).isStatic == false)
  }

  @Test(arguments: [("/bin/sh", false), ("/bin/busybox", true)])
  func readsBinariesOfThisSystem(path: String, isStatic: Bool) throws {
    #expect(try #require(ELFHeader(try Files.read(path))).isStatic == isStatic)
  }

  @Test(arguments: [
    [], Array("#!/bin/sh\nexec true # a script".utf8), Array(binary("").prefix(19)),
    binary("").enumerated().map { $0 == 5 ? 2 : $1 },
    binary("").enumerated().map { $0 == 18 ? 8 : $1 },
    binary("").enumerated().map { $0 == 4 ? 1 : $1 },
  ])
  func rejectsFilesThatAreNotBinaries(bytes: [UInt8]) {
    #expect(ELFHeader(bytes) == nil)
  }
}
