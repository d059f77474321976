// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Resources
import TestSupport
import TestTraits
import Testing
import Values

@Suite struct DeadRepositoryTests {
  private static let path = "/etc/yum.repos.d/CentOS-Base.repo"
  private static let stock = """
    [base]
    mirrorlist=http://mirrorlist.centos.org/?release=$releasever&arch=$basearch&repo=os
    #baseurl=http://mirror.centos.org/centos/$releasever/os/$basearch/

    """
  private static let package = ResourceID(kind: "package", name: "skopeo")

  private static func fault(on sandbox: Sandbox, changing ids: [ResourceID] = [package])
    async throws -> Failure?
  {
    let facts = try Probe.parse(try await sandbox.run(Probe.script()).output).facts
    let changes = ids.map { Change(id: $0, action: .create, summary: "", reason: "") }
    let host = HostState(host: "a", desired: [], observed: [:], changes: changes)
    return PackageChecks.deadRepositoryFault(of: host, facts: facts)
  }

  @Test(
    .needsRoot,
    arguments: [
      ("", true), ("[plus]\nenabled=0", true), ("enabled = 0", false),
      ("skip_if_unavailable=True", false),
      ("baseurl=https://mirror.example/", false),
    ]
  )
  func onlyRepositoriesThatStopYumCount(more: String, isRefused: Bool) async throws {
    let sandbox = try await Sandbox()
    try sandbox.write(Self.stock + more, to: Self.path)
    #expect(try await (Self.fault(on: sandbox) != nil) == isRefused)
  }

  @Test(.needsRoot, arguments: Userland.allCases)
  func bothRemediesWork(userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(Self.stock, to: Self.path)
    let file = ResourceID(kind: "file", name: Self.path)
    #expect(try await Self.fault(on: sandbox, changing: []) == nil)
    #expect(try await Self.fault(on: sandbox, changing: [file, Self.package]) == nil)
    let remedy = try #require(try await Self.fault(on: sandbox)?.remedy)
    _ = try await sandbox.run(remedy.split(separator: "`")[1] + "\n")
    #expect(try await Self.fault(on: sandbox) == nil)
    #expect(
      sandbox.text(of: Self.path)
        == "[base]\nbaseurl=https://vault.centos.org/centos/$releasever/os/$basearch/\n"
    )
  }

  @Test(
    arguments: [
      ("7", "/dev/kvm", "package", ["CentOS"]), ("2", "/dev/kvm", "package", []),
      ("2", Probe.fapolicyd, Binary.kind, ["fapolicyd"]), ("7", Probe.fapolicyd, "file", []),
    ] as [(String, String, String, [String])]
  )
  func plansWarnOfOtherBlockers(release: String, path: String, kind: String, subjects: [String]) {
    let facts = HostFacts(hostname: "a", osVersion: release, packageManager: .yum, paths: [path])
    let id = ResourceID(kind: kind, name: "zstd")
    let change = Change(id: id, action: .create, summary: "", reason: "")
    let host = HostState(host: "a", desired: [], observed: [:], changes: [change])
    let warnings = PackageChecks.warnings(of: [host], facts: ["a": facts])
    let found: [String] = warnings.map { text in String(text.prefix { $0 != " " }) }
    #expect(found == subjects)
  }
}
