// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// The real curl and BusyBox's wget download from BusyBox's httpd, on the loopback of a sandbox.
@Suite(.needsRoot) struct CacheTransferTests {
  private static let cache = "\(HostScript.stateDirectory)/cache"
  private static let content = String(repeating: "0123456789", count: 10_000)

  private static func binary(_ content: String, at url: String) -> Binary {
    let size = content.utf8.count
    return Binary(
      path: "/x",
      digest: Digest(of: content),
      size: size,
      source: "",
      url: url,
      reason: ""
    )
  }

  private static func download(
    _ binaries: [Binary],
    desired: [Resource] = [],
    after commands: String = "",
    in sandbox: Sandbox
  ) async throws -> [CacheTransfer.Report] {
    try sandbox.write(content, to: "/site/whole")
    try sandbox.write("one", to: "/site/bin/one")
    try sandbox.write("two", to: "/site/bin/two")
    let result = try await sandbox.run(
      """
      /busybox/ip link set lo up
      (cd /site && tar -czf all.tgz bin)
      /busybox/httpd -p 127.0.0.1:80 -h /site
      \(commands)
      (\(CacheTransfer.download(binaries, desired: desired)))
      ls \(cache) >/tmp/names
      """
    )
    return result.output.split(separator: "\n").compactMap {
      CacheTransfer.Report(line: String($0))
    }
    .filter { if case .received = $0 { false } else { true } }
  }

  @Test(arguments: Userland.allCases) func binariesAndMembersOfArchivesArrive(_ userland: Userland)
    async throws
  {
    let sandbox = try await Sandbox(userland)
    let binaries = [
      Self.binary(Self.content, at: "http://127.0.0.1/whole"),
      Self.binary("one", at: "http://127.0.0.1/all.tgz#bin/one"),
      Self.binary("two", at: "http://127.0.0.1/all.tgz#bin/two"),
    ]
    let reports = try await Self.download(binaries, in: sandbox)
    #expect(reports.count == 3 && binaries.allSatisfy { reports.contains(.verified($0.digest)) })
    #expect(sandbox.text(of: HostScript.cachePath(binaries[2].digest)) == "two")
    #expect(sandbox.text(of: "/tmp/names") == binaries.map { "\($0.digest)\n" }.sorted().joined())
  }

  /// The start of the file differs from the site's, so only a download that continues has the digest.
  @Test(arguments: Userland.allCases) func aCutDownloadContinues(_ userland: Userland) async throws
  {
    let sandbox = try await Sandbox(userland)
    let binary = Self.binary("xxx" + Self.content.dropFirst(3), at: "http://127.0.0.1/whole")
    try sandbox.write("xxx", to: "\(Self.cache)/\(binary.digest).99999.download")
    #expect(try await Self.download([binary], in: sandbox) == [.verified(binary.digest)])
  }

  @Test(arguments: [
    ("http://127.0.0.1/whole", "a download has the wrong digest"),
    ("http://127.0.0.1/all.tgz#bin/two", "a download has the wrong digest"),
    ("http://127.0.0.1/all.tgz#bin/none", "it cannot unpack an archive"),
    ("http://127.0.0.1/none", "the site answers with an error"),
    ("http://127.0.0.1:81/whole", "there is no connection"),
  ])
  func aFailureIsReportedAndLeavesNothing(url: String, reason: String) async throws {
    let sandbox = try await Sandbox()
    #expect(
      try await Self.download([Self.binary("one", at: url)], in: sandbox) == [.failed(reason)]
    )
    #expect(sandbox.text(of: "/tmp/names") == "")
  }

  @Test(arguments: ["tar", "gzip"]) func onlyArchivesNeedAnUnpacker(_ script: String) async throws {
    let whole = Self.binary(Self.content, at: "http://127.0.0.1/whole")
    let reports = try await Self.download(
      [whole, Self.binary("one", at: "http://127.0.0.1/all.tgz#bin/one")],
      after: "mount --bind /dev/null /usr/bin/\(script); hash -r",
      in: Sandbox()
    )
    #expect(reports.count == 2 && reports.contains(.verified(whole.digest)))
    #expect(reports.contains(.failed("it has no \(script) to unpack archives")))
  }

  @Test func theProxyOfTheSpecIsUsedBeforeTheHostHasIt() async throws {
    let proxy = File(path: Package.proxySettings, text: "http_proxy='127.0.0.1:81'\n", reason: "")
    let binary = Self.binary(Self.content, at: "http://127.0.0.1/whole")
    let reports = try await Self.download([binary], desired: [.file(proxy)], in: Sandbox())
    #expect(reports == [.failed("there is no connection")])
  }

  @Test(arguments: [
    ("https://dl.k8s.io/a@b", true), ("https://user:word@mirror.example/a", false),
    ("http://127.0.0.1:8080/a", false),
  ])
  func passwordsAndLoopbackMirrorsStayWithTheOperator(url: String, isUsed: Bool) {
    #expect(CacheTransfer.canDownload(Self.binary("", at: url)) == isUsed)
  }

  @Test(arguments: Userland.allCases, ["whole", "other"])
  func piecesAreJoinedAndVerified(_ userland: Userland, content: String) async throws {
    let sandbox = try await Sandbox(userland)
    let digest = Digest(of: "whole")
    let pieces = [Digest(of: "1"), Digest(of: "2")]
    let paths = pieces.map { CacheTransfer.path(of: $0, of: digest) }
    let listed = try await sandbox.run(
      """
      mkdir -p \(Self.cache)
      printf \(content) | gzip >/tmp/all
      head -c 7 /tmp/all >\(paths[0])
      tail -c +8 /tmp/all >\(paths[1])
      \(CacheTransfer.listPieces)
      """
    )
    let present = CacheTransfer.Pieces(output: listed.output)
    #expect(present.hasGzip && present.contains(pieces[1], of: digest))
    let result = try await sandbox.run(CacheTransfer.join(pieces, into: digest, isCompressed: true))
    #expect(result.exitCode == (content == "whole" ? 0 : CacheTransfer.otherDigest))
    #expect(sandbox.text(of: HostScript.cachePath(digest)) == (content == "whole" ? content : nil))
    #expect(!paths.contains(where: sandbox.exists))
  }
}
