// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Essentials
import Platform
import Values

/// Prepares this machine for a lab: packages, kernel modules and limits.
package struct LabSetup: Sendable {
  let lab: LabContext

  package init(lab: LabContext) { self.lab = lab }

  /// Returns what this topology needs and this machine does not have.
  package func checkPrerequisites() async throws -> [MissingPrerequisite] {
    Prerequisites.missing(
      for: lab.topology,
      building: lab.topology.machines.map(\.kind.rootFileSystem).filter { !lab.cache.contains($0) },
      fetching: LabImages(lab: lab).dnsImages.contains { !$0.isCurrent },
      searchPath: ProcessInfo.processInfo.environment["PATH"] ?? "",
      userID: geteuid()
    )
  }

  /// Installs the Debian packages that are missing.
  /// - Throws: `Failure` (`preflight`) if something is missing that no package provides.
  package func installPrerequisites() async throws {
    let missing = try await checkPrerequisites()
    let beyond = missing.filter { $0.package == nil }
    guard beyond.isEmpty else {
      throw Failure(
        .preflight,
        "this machine cannot run the lab",
        why: beyond.map(\.description).joined(separator: "\n")
      )
    }
    let packages = Set(missing.compactMap(\.package)).sorted()
    guard !packages.isEmpty else { return }
    try await step("installing \(packages.joined(separator: ", "))", lab.progress) {
      try await Self.updatePackageLists()
      try await LocalCommand(
        ["apt-get", "install", "-qq", "--no-install-recommends", "--yes"]
          + ["-o", "DPkg::Lock::Timeout=300"] + packages,
        environment: ["DEBIAN_FRONTEND": "noninteractive"]
      )
      .run("install \(packages.joined(separator: ", "))")
    }
  }

  /// Loads the kernel modules and raises the limits that containers need, and checks this machine.
  /// - Returns: a warning for each problem that does not keep hosts from starting.
  /// - Throws: `Failure` (`preflight`) if hosts cannot start here.
  package func prepareMachine() async throws -> [String] {
    guard lab.topology.machines.contains(where: { !$0.system.isVirtual }) else { return [] }
    let outcome = try await LocalCommand("sh", "-s", lab.directory.path, lab.cache.directory)
      .outcome(input: Shell.library(PackageResources.preflight_sh) + "\n")
    guard outcome.exitCode == 0 else {
      throw Failure(
        .preflight,
        "this machine cannot run the lab",
        why: outcome.error.split(separator: "\n").joined(separator: "\n")
      )
    }
    return outcome.output.split(separator: "\n").map(String.init)
  }

  /// Waits up to two minutes for another process's apt lock, which `apt-get update` itself does not
  /// do.
  private static func updatePackageLists() async throws {
    let wait = ContinuousClock.now + .seconds(120)
    while true {
      do {
        try await LocalCommand("apt-get", "update", "-qq").run("update the package lists")
        return
      } catch let failure as Failure
        where failure.why?.contains("Could not get lock") == true && ContinuousClock.now < wait
      {
        try await Task.sleep(for: .seconds(2))
      }
    }
  }
}
