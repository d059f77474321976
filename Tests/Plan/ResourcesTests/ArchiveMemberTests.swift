// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// A host unpacks a binary of which the operator knows only the archive's digest.
@Suite(.needsRoot) struct ArchiveMemberTests {
  private static let content = Digest(of: "one")

  /// `digest` is nil for the one that the archive has.
  private static func publish(in sandbox: Sandbox, as digest: Digest? = nil) async throws -> Binary
  {
    try sandbox.write("one", to: "/site/bin/one")
    _ = try await sandbox.run("cd /site && tar -czf all.tgz bin")
    let bytes: [UInt8] = sandbox.bytes(of: "/site/all.tgz") ?? []
    let archive: Digest = digest ?? Digest(of: bytes)
    let member = ArchiveMember(
      archive: archive,
      path: "bin/one",
      architecture: .amd64,
      isKnown: false
    )
    let url = "http://127.0.0.1/all.tgz#bin/one"
    return Binary(
      path: "/opt/one",
      digest: member.key,
      size: 1,
      source: "one",
      url: url,
      member: member,
      reason: ""
    )
  }

  private static func known(_ binary: Binary) -> Binary {
    var known = binary
    known.digest = content
    known.size = 3
    known.member?.isKnown = true
    return known
  }

  private static func download(_ binary: Binary, in sandbox: Sandbox) async throws -> [CacheTransfer
    .Report]
  {
    let result = try await sandbox.run(
      """
      /busybox/ip link set lo up
      /busybox/httpd -p 127.0.0.1:80 -h /site
      (\(CacheTransfer.download([binary], desired: [])))
      """
    )
    let lines: [String] = result.output.split(separator: "\n").map { String($0) }
    return lines.filter { !$0.hasPrefix("bytes ") }.compactMap { CacheTransfer.Report(line: $0) }
  }

  private static func comparable(_ binary: Binary, in sandbox: Sandbox) async throws -> Binary? {
    let result = try await sandbox.run(HostScript.observe([.binary(binary)]))
    let observed = try HostScript.parse(observations: result.output)
    return binary.comparable(with: observed[binary.id])
  }

  @Test(arguments: Userland.allCases, ["printf x >>/opt/one", "chmod 0700 /opt/one"])
  func theRecordCountsUntilTheFileChanges(_ userland: Userland, damage: String) async throws {
    let sandbox = try await Sandbox(userland)
    let binary = try await Self.publish(in: sandbox)
    let planned = try await sandbox.changes(for: [.binary(binary)])
    #expect(try await Self.comparable(binary, in: sandbox) == binary)
    let report = CacheTransfer.Report.unpacked(
      key: binary.digest,
      digest: Self.content,
      size: 3,
      start: Array("one".utf8)
    )
    #expect(try await Self.download(binary, in: sandbox) == [report])
    #expect(sandbox.text(of: HostScript.cachePath(Self.content)) == "one")
    #expect(try await sandbox.converge([.binary(Self.known(binary))]) == planned)

    let found = try await Self.comparable(binary, in: sandbox)
    #expect(found?.fingerprint == Self.known(binary).fingerprint)
    _ = try await sandbox.run(damage)
    #expect(try await Self.comparable(binary, in: sandbox) == nil)
    let reset = try await sandbox.reset()
    #expect(reset.exitCode == 0 && !sandbox.exists(HostScript.stateDirectory))
  }

  @Test func aHostWithoutARecordKeepsItsBinaryAndItsConfigHashes() async throws {
    let sandbox = try await Sandbox()
    let binary = try await Self.publish(in: sandbox)
    let previous = Binary(
      path: binary.path,
      digest: Self.content,
      size: 3,
      source: "one",
      reason: ""
    )
    try await sandbox.converge([.binary(previous)])
    #expect(try await Self.comparable(binary, in: sandbox) == nil)
    let resolved = binary.resolved(by: [Self.known(binary)])
    #expect(try await sandbox.changes(for: [.binary(resolved)]).isEmpty)
    #expect(resolved.fingerprint == previous.fingerprint)
  }

  @Test func anotherArchiveIsNotUnpacked() async throws {
    let sandbox = try await Sandbox()
    let binary = try await Self.publish(in: sandbox, as: Digest(of: "another"))
    let reports = try await Self.download(binary, in: sandbox)
    #expect(reports == [.failed("a download has the wrong digest")])
    #expect(!sandbox.exists(HostScript.cachePath(Self.content)))
  }
}
