// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Facts
import PKI
package import Values

/// The state that one short script reads on a host.
package struct HostSample: Sendable {
  enum Reply: String, Sendable {
    case ok, unknown, missing, refused, silent, failing, crashing
    /// The name of the server has no address.
    case unresolved
    /// The unit began starting a moment ago, or its start is queued.
    case starting
    /// The process has been running for a long time without reporting that it is ready.
    case waiting
  }

  package struct Unit: Sendable {
    /// As `systemctl is-active` prints it.
    package let state: String
    let reply: Reply
  }

  struct Disk: Sendable {
    let path: String
    let device: String
    let isWritable: Bool
    let freeMiB: Int
    let freePercent: Int
    let freeInodes: Int
    let freeInodePercent: Int
  }

  /// The network namespace of a pod.
  package struct Sandbox: Sendable {
    package let process: Int
    /// nil if the host does not report it.
    package let namespace: String?
    package let addresses: [IPAddress]
  }

  package private(set) var sandboxes: [Sandbox] = []
  /// The pod addresses that are not routed by the main table, each with the output of
  /// `ip route get`.
  private(set) var divertedRoutes: [(address: IPAddress, answer: String)] = []
  package private(set) var units: [String: Unit] = [:]
  /// The time of the newest etcd snapshot; 0 if there is none, and nil if the host does not keep
  /// snapshots.
  package private(set) var snapshotTime: Int?
  package let rebootReasons: [RebootReason]?
  /// In seconds since 1970.
  private(set) var time: Int
  /// A lower bound on how many seconds the host's clock is ahead.
  private(set) var clockSkew = 0
  private(set) var snapshot: HostSnapshot?
  /// The time of the last off-host snapshot copy (0 if there is none), and whether the copy
  /// included the encrypted keys.
  private(set) var lastCopy: (time: Int, hasKeys: Bool)?
  /// When the host has last sent everything to the repository, or else got its settings, and why
  /// the last run has failed, if it has.
  private(set) var offsite: (time: Int, error: String)?
  /// One for each file system.
  private(set) var disks: [Disk] = []
  /// The mount point of each device's file system root.
  private(set) var roots: [String: String] = [:]
  private(set) var freeMemoryMiB: Int?
  private(set) var sysctls: [String: Int] = [:]
  /// The active units that have just started, excluding restarts after repeated failures.
  private(set) var youngUnits: Set<String> = []
  private(set) var drift: Drift = Drift()
  private(set) var probes: HostProbes = HostProbes()
  private(set) var link: (server: String, reply: Reply, error: String)?
  /// The errors of the health checks, by unit.
  private(set) var errors: [String: String] = [:]
  /// A route or a rule that is missing.
  private(set) var networkGap: String?
  private(set) var expiredCertificates: [String] = []
  /// The digest of the public key with which its API server signs tokens.
  private(set) var tokenKey: Digest?
  /// How many seconds ago the host's etcd member last wrote to its log.
  private(set) var etcdAge: Int?
  private var etcdFiles: Set<String> = []

  /// Whether a data directory does not answer, so that other scripts would hang on the host.
  package var hangs: Bool { !probes.hung.isEmpty }
  var hasEtcdData: Bool { etcdFiles.contains("data") }
  /// Whether the member once had data that is now gone.
  ///
  /// Only initial members have the marker file, so a snapshot also counts as evidence of earlier
  /// data.
  var hasLostEtcdData: Bool { !hasEtcdData && (etcdFiles.contains("founded") || snapshot != nil) }

  /// Parses the script's untrusted output; `span` is when the script ran, by this machine's clock.
  package init(_ output: String, during span: ClosedRange<Int>) {
    rebootReasons = RebootReason.all(in: output)
    time = span.lowerBound
    for line in output.split(separator: "\n").prefix(2000) {
      let words = TerminalText.escape(String(line)).split(separator: " ").map(String.init)
      if let key = words.first { read(key, Array(words.dropFirst())) }
    }
    clockSkew = time - min(max(time, span.lowerBound), span.upperBound)
  }

  private mutating func read(_ key: String, _ words: [String]) {
    // Clamps the numbers so that no rule's arithmetic overflows.
    let numbers = words.compactMap { Int($0) }.map { min(max(0, $0), 1 << 48) }
    switch (key, words.count) {
    case ("unit", 3):
      units[words[0]] = Unit(state: words[1], reply: Reply(rawValue: words[2]) ?? .unknown)
    case ("time", 1): time = numbers.first ?? time
    case ("memory", 1): freeMemoryMiB = numbers.first.map { $0 >> 10 }
    case ("sysctl", 2): sysctls[words[0].replacing("/", with: ".")] = numbers.first
    case ("sandbox", 3...):
      let addresses: [IPAddress] = words.dropFirst(2).compactMap(IPAddress.init)
      guard let process = Int(words[0]), process > 1 else { return }
      sandboxes.append(
        Sandbox(process: process, namespace: words[1] == "-" ? nil : words[1], addresses: addresses)
      )
    case ("diverted", 2...):
      guard let address = IPAddress(words[0]) else { return }
      divertedRoutes.append((address, words.dropFirst().joined(separator: " ")))
    case ("root", 2): roots[words[0]] = words[1]
    case ("young", 1): youngUnits.insert(words[0])
    case ("link", 2...):
      link = (
        words[0], Reply(rawValue: words[1]) ?? .unknown, words.dropFirst(2).joined(separator: " ")
      )
    case ("said", 2...): errors[words[0]] = words.dropFirst().joined(separator: " ")
    case ("network", _): networkGap = words.joined(separator: " ")
    case ("token-key", 2): tokenKey = Digest(hex: words[0])
    case ("written", 1): etcdAge = numbers.first.map { max(0, time - $0) }
    case ("etcd", 1): etcdFiles.insert(words[0])
    case ("snapshot", 2):
      snapshotTime = numbers.first
      if let saved = numbers.first, saved > 0 {
        snapshot = HostSnapshot(path: words[1], ageSeconds: max(0, time - saved))
      }
    case ("copied", 2):
      lastCopy = numbers.first.map { (time: $0, hasKeys: words[1] == "data+keys") }
    case ("offsite", 1...):
      offsite = numbers.first.map { (time: $0, error: words.dropFirst().joined(separator: " ")) }
    case ("certificate", 2...):
      let pem = words.dropFirst().joined(separator: " ").replacing(",", with: "\n")
      let end = CertificateFacts(pem: Array(pem.utf8))?.notAfter.timeIntervalSince1970
      if let end, end < Double(time) { expiredCertificates.append(words[0]) }
    case ("disk", 8) where numbers.count == 6:
      // Some file systems have no fixed size, or no fixed number of inodes.
      func percent(_ index: Int) -> Int {
        numbers[index] == 0 ? 100 : numbers[index + 1] * 100 / numbers[index]
      }
      let disk = Disk(
        path: words[0],
        device: words[1],
        isWritable: words[2] == "rw",
        freeMiB: Int(min(Double(numbers[1]) * Double(numbers[3]) / 1_048_576, 1e15)),
        freePercent: percent(2),
        freeInodes: numbers[5],
        freeInodePercent: percent(4)
      )
      if !disks.contains(where: { $0.device == disk.device && $0.isWritable == disk.isWritable }) {
        disks.append(disk)
      }
    default:
      drift.read(key, words)
      probes.read(key, words)
    }
  }
}
