// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Artifacts

/// Which kubewright binary hosts get.
@Suite(.needsLinux) struct OwnBinaryTests {
  private func ensure(
    _ names: [ArtifactName] = [.kubewright],
    for architecture: Architecture = .amd64,
    in directory: String,
    own: String? = nil,
    sources: [ArtifactSource]? = nil
  ) async throws -> [ArtifactName: StoredArtifact] {
    var wanted = request(architecture: architecture)
    wanted.needed = names
    return try await ArtifactStore(cache: "\(directory)/cache", own: own).ensure(
      wanted,
      sources: sources ?? [.directory("\(directory)/programs")],
      progress: EventLog().sink
    )
  }

  @Test func rejectsABinaryThatNeedsLibraries() async throws {
    try await withScratchDirectory { directory in
      let path = "\(directory)/programs/amd64/kubewright"
      try Files.makeDirectory(path.parentDirectory)
      try Files.write(binary("", isDynamic: true), to: path)
      let failure = await #expect(throws: Failure.self) { try await ensure(in: directory) }
      #expect(failure?.kind == .artifact)
      #expect(
        failure?.why
          == "\(path) needs Swift's libraries, which hosts do not have: "
          + "run scripts/static, which builds one without libraries"
      )
      #expect(failure?.remedy?.contains("amd64/kubewright into a directory") == true)

      try Files.write(binary("a static one"), to: path)
      #expect(try await ensure(in: directory)[.kubewright]?.path == path)

      // The record of the previous file must not hide the new one.
      try Files.write(binary("", isDynamic: true), to: path)
      await #expect(throws: Failure.self) { try await ensure(in: directory) }
    }
  }

  @Test func otherBinariesMayNeedLibraries() async throws {
    try await withScratchDirectory { directory in
      try Files.makeDirectory("\(directory)/programs")
      try Files.write(binary("", isDynamic: true), to: "\(directory)/programs/kubelet")
      #expect(try await ensure([.kubelet], in: directory)[.kubelet] != nil)
    }
  }

  @Test func usesTheRunningBinaryIfNoDirectoryHasOne() async throws {
    try await withScratchDirectory { directory in
      let own = "\(directory)/renamed"
      try Files.write(binary("this"), to: own)
      let found = try await ensure(in: directory, own: own)
      #expect(found[.kubewright]?.path == own)
      #expect(found[.kubewright]?.source == "this program")
      #expect(try await ensure(in: directory, own: own, sources: [.published]) == found)

      try Files.makeDirectory("\(directory)/programs")
      try Files.write(binary("the user's"), to: "\(directory)/programs/kubewright")
      let other = try await ensure(in: directory, own: own)
      #expect(other[.kubewright]?.path == "\(directory)/programs/kubewright")
    }
  }

  @Test func rejectsARunningBinaryThatHostsCannotRun() async throws {
    try await withScratchDirectory { directory in
      let own = "\(directory)/kubewright"
      try Files.write(binary("", isDynamic: true), to: own)
      let dynamic = await #expect(throws: Failure.self) {
        try await ensure(in: directory, own: own)
      }
      #expect(dynamic?.why?.contains("\(own) needs Swift's libraries") == true)

      try Files.write(binary(""), to: own)
      let foreign = await #expect(throws: Failure.self) {
        try await ensure(for: .arm64, in: directory, own: own)
      }
      #expect(
        foreign?.why?.contains("\(own) is built for amd64, not for arm64") == true
      )
      await #expect(throws: Failure.self) { try await ensure([.kubelet], in: directory, own: own) }
    }
  }
}
