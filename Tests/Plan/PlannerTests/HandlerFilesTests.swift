// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Testing
import Values

@Suite struct HandlerFilesTests {
  private static func check(
    _ resource: Resource,
    _ observed: Observation,
    changing ids: [String] = []
  ) -> HandlerFiles {
    let changes = ids.compactMap { ResourceID($0) }.map {
      Change(id: $0, action: .create, summary: "new", reason: "")
    }
    return HandlerFiles([
      HostState(
        host: "a",
        desired: [StagedResource(.prepare, resource)],
        observed: [resource.id: observed],
        changes: changes
      )
    ])
  }

  @Test(arguments: [
    (true, ["file:/etc/runtime.toml"], 0, 0), (false, ["file:/etc/runtime.toml"], 1, 0),
    (false, ["file:/etc/runtime.toml", "package:containerd"], 1, 0),
    // The package may bring it.
    (false, ["file:/etc/runtime.toml", "package:own"], 0, 0),
    // It must not keep a running cluster from its new certificates.
    (false, ["file:/etc/kubernetes/kubelet.conf"], 0, 1),
  ])
  func reportsMissingBinaries(exists: Bool, changes: [String], faults: Int, warnings: Int) {
    let binary = RequiredBinary(
      path: "/usr/bin/own",
      packages: ["own"],
      configuration: "/etc/runtime.toml",
      reason: "runs pods"
    )
    let found = Self.check(.requiredBinary(binary), Observation(exists: exists), changing: changes)
    #expect(found.faults.count == faults && found.warnings.count == warnings)
    #expect((found.faults.map(\.what) + found.warnings).allSatisfy { $0.contains("/usr/bin/own") })
  }

  @Test func refusesClearContainersAndNamesKata() {
    let binary = RequiredBinary(
      path: "/usr/bin/cc-runtime",
      packages: [],
      configuration: "/etc/crio/crio.conf",
      reason: "runs pods"
    )
    let changes = ["file:/etc/crio/crio.conf"]
    let found = Self.check(.requiredBinary(binary), Observation(exists: false), changing: changes)
    #expect(found.faults.map { $0.remedy?.contains("use the type kata") } == [true])
  }

  @Test(arguments: [
    ("kata-static.tar.xz", ["unpacked:/opt/kata"], 1), ("kata-static.tar.xz", [], 0),
    ("kata-static.tar.zst", ["unpacked:/opt/kata"], 0),
  ])
  func warnsBeforeItInstallsAnOldKata(file: String, changes: [String], warnings: Int) {
    let archive = UnpackedArchive(
      directory: "/opt/kata",
      archive: "/a/\(file)",
      digest: Digest(of: "a"),
      top: ".",
      binaries: ["shim"],
      reason: "runs pods"
    )
    let found = Self.check(.unpacked(archive), Observation(exists: false), changing: changes)
    #expect(found.warnings.count == warnings)
  }

  @Test(arguments: [
    (Observation(exists: false), 0), (Observation(exists: true), 1),
    (Observation(exists: true, attributes: ["stamp": "12"]), 0),
  ])
  func refusesADirectoryOfSomebodyElse(observed: Observation, faults: Int) {
    let archive = UnpackedArchive(
      directory: "/opt/kata",
      archive: "/a",
      digest: Digest(of: "a"),
      top: ".",
      binaries: ["shim"],
      reason: "runs pods"
    )
    #expect(Self.check(.unpacked(archive), observed).faults.count == faults)
  }
}
