// SPDX-License-Identifier: Apache-2.0

import Planner
import Platform
package import Values

#if canImport(FoundationEssentials)
package import FoundationEssentials
#else
package import Foundation
#endif

/// This machine's record of the state that operators share on the control-plane hosts.
package struct SharedRecord: Sendable, Codable {
  /// Counts the copies that anybody has stored.
  package var version: Int
  /// The digest of the keys and records in that copy.
  package var digest: Digest
  /// The key that encrypts the copies, as the program that makes them writes it.
  package var key: Data
  /// The copies of the next version that hosts may have stored without an answer: the digest of each
  /// one's keys and records, by that of its encrypted file.
  package var sent: [String: Digest]?

  package init(version: Int, digest: Digest, key: Data) {
    self.version = version
    self.digest = digest
    self.key = key
  }
}

extension StateDirectory {
  private static let sharedFile = "shared.json"

  /// Optimized builds of Swift 6.3 crash if a task-local value is a bare closure.
  ///
  /// Source: swiftlang/swift, pull request 88321.
  package struct Sharing: Sendable {
    let push: @Sendable () async throws -> Void
    let confirmLock: @Sendable (_ writes: Bool) async throws -> Void

    package init(
      push: @escaping @Sendable () async throws -> Void,
      confirmLock: @escaping @Sendable (_ writes: Bool) async throws -> Void
    ) {
      self.push = push
      self.confirmLock = confirmLock
    }
  }

  /// Stores the state on the hosts; set while a run holds the locks of shared state.
  @TaskLocal package static var sharing: Sharing?

  /// Lets other machines continue from the present record, if the state is shared.
  ///
  /// A run calls it after it has written the record, and before it acts on it.
  /// - Throws: `Failure` (`state`) if somebody else has stored a version since.
  package func share() async throws { try await Self.sharing?.push() }

  /// Takes the operators' lock again where the run has lost it, if the state is shared.
  ///
  /// If the run `writes` next, this also waits for the answers of previous control planes.
  /// - Throws: `Failure` or `Failures` if the run must stop.
  package func confirmLock(writes: Bool = true) async throws {
    try await Self.sharing?.confirmLock(writes)
  }

  /// nil if the state is on this machine only.
  package func shared() throws -> SharedRecord? {
    guard let bytes = FileManager.default.contents(atPath: "\(path)/\(Self.sharedFile)") else {
      return nil
    }
    guard let record = try? JSONDecoder().decode(SharedRecord.self, from: bytes) else {
      throw Failure(
        .state,
        "\(path)/\(Self.sharedFile) is damaged",
        remedy: "remove it, and run `kubewright state pull`"
      )
    }
    return record
  }

  /// The newest version of the shared state that has nothing new for this directory.
  package func sharedVersion() throws -> Int {
    try shared()?.version ?? read().abandonedVersion ?? 0
  }

  /// Checks that this machine has the newest version, which is that of a host.
  /// - Throws: `Failure` (`state`).
  package func requireNewest(_ version: Int) throws {
    if try version > sharedVersion() { throw KeyChecks.outdated(path) }
  }

  package func record(shared: SharedRecord) throws {
    try write(Array(JSONEncoder().encode(shared)), to: Self.sharedFile)
  }
}
