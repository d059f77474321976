// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Platform
package import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// How to log in to a host of a running lab.
package struct LabHost: Sendable, Equatable {
  package var name: String
  package var address: IPAddress
  package var user: String
  /// The absolute path of the private key that logs in.
  package var identityFile: String
  /// The absolute path of the known_hosts file that holds the lab's host keys.
  package var knownHostsFile: String
  /// The host's public key, `ssh-ed25519 AAAA…`.
  package var hostKey: String
}

/// The state of a host of a topology.
package struct LabHostStatus: Sendable, Equatable, Encodable {
  package enum State: String, Sendable, Encodable {
    /// Its sshd answers.
    case running
    /// Its init runs, but its sshd does not answer: it is booting or shutting down.
    case starting
    /// It has files, but no process.
    case stopped
    /// It was never started, or the lab was removed.
    case absent
  }

  package var name: String
  package var address: IPAddress
  package var state: State
  /// Seconds since its init started; nil if it is not running.
  package var uptime: Int?
  /// The interfaces whose cables are cut.
  package var cut: [String]
}

extension LabRunner {
  /// Returns what this topology needs and this machine does not have.
  package func checkPrerequisites() async throws -> [MissingPrerequisite] {
    Prerequisites.missing(
      for: topology,
      building: topology.machines.map(\.kind.rootFileSystem).filter { !cache.contains($0) },
      fetching: dnsImages.contains { !$0.isCurrent },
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
        "this computer cannot run the lab",
        why: beyond.map(\.description).joined(separator: "\n")
      )
    }
    let packages = Set(missing.compactMap(\.package)).sorted()
    guard !packages.isEmpty else { return }
    try await step("installing \(packages.joined(separator: ", "))", progress) {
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
  /// - Returns: a warning for each difference with which hosts still start.
  /// - Throws: `Failure` (`preflight`) if hosts cannot start here.
  package func prepareMachine() async throws -> [String] {
    guard topology.machines.contains(where: { $0.system != .vm }) else { return [] }
    let outcome = try await LocalCommand("sh", "-s", folder.path, cache.folder)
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

  /// Waits up to two minutes for another apt, which `apt-get update` itself does not do.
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

  /// Returns how to log in to a host of a running lab.
  func host(_ machine: Machine) throws -> LabHost {
    LabHost(
      name: machine.name,
      address: machine.address,
      user: machine.user,
      identityFile: folder.key,
      knownHostsFile: folder.knownHosts,
      hostKey: try hostKey(of: machine)
    )
  }

  /// Returns the lab's host keys in the format of known_hosts.
  func knownHosts() throws -> String {
    try topology.machines.map { "\($0.name),\($0.address) \(try hostKey(of: $0))\n" }.joined()
  }

  private func hostKey(of machine: Machine) throws -> String {
    let path = folder.directory(of: machine.name).hostKey + ".pub"
    let words = TextFile.read(path)?.split(whereSeparator: \.isWhitespace) ?? []
    guard words.count >= 2 else {
      throw Failure(
        .state,
        host: machine.name,
        "it has no host key yet",
        why: "there is no \(path)",
        remedy: "start the lab first: kubewright lab up"
      )
    }
    return "\(words[0]) \(words[1])"
  }
}
