// SPDX-License-Identifier: Apache-2.0

package import Essentials
import Platform
package import Values

/// This machine's record of the state that operators share on the control-plane hosts.
package struct SharedRecord: Sendable, Codable {
  /// The version of the shared state, which increases with each upload by any operator.
  package var version: Int
  /// The digest of the keys and records in that copy.
  package var digest: Digest
  /// The key that encrypts the shared state, in the format of the encryption program.
  package var key: Data
  /// Uploads of the next version that hosts may have stored without confirming it.
  ///
  /// Maps the digest of each encrypted file to the digest of the keys and records in it.
  package var sent: [String: Digest]?
  /// Set while a pull replaces the keys and the record, so that an interrupted pull is not mistaken
  /// for local changes.
  package var isReceiving: Bool?

  package init(version: Int, digest: Digest, key: Data) {
    self.version = version
    self.digest = digest
    self.key = key
  }
}

extension StateDirectory {
  private static let sharedFile = "shared.json"

  /// The callbacks with which a run uploads the shared state and confirms its lock.
  ///
  /// They are wrapped in a struct because optimized builds of Swift 6.3 crash if a task-local value
  /// is a bare closure. Source: swiftlang/swift, pull request 88321.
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

  /// Uploads the state to the hosts if it is shared, so that another machine can resume the run.
  ///
  /// A run calls this after it has written the record, and before it acts on that record.
  /// - Throws: `Failure` (`state`) if somebody else has stored a version since.
  package func share() async throws { try await Self.sharing?.push() }

  /// Reacquires the operator lock on hosts where the run has lost it, if the state is shared.
  ///
  /// If the next step `writes`, this also waits for the answers of previous control plane hosts.
  /// - Throws: `Failure` or `Failures` if the run must stop.
  package func confirmLock(writes: Bool = true) async throws {
    try await Self.sharing?.confirmLock(writes)
  }

  /// nil if the state is on this machine only.
  package func shared() throws -> SharedRecord? {
    guard let bytes = FileManager.default.contents(atPath: "\(contentPath)/\(Self.sharedFile)")
    else {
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

  /// Whether a command has pulled a spec that somebody else applied, and no `up` has run here since.
  package var hasUnseenSpec: Bool { access(path + "/unseen-spec", F_OK) == 0 }

  package func mark(hasUnseenSpec: Bool) throws {
    guard !hasUnseenSpec else { return try write([], to: "unseen-spec") }
    try? FileManager.default.removeItem(atPath: path + "/unseen-spec")
  }

  /// How many seconds ago this directory last stored or pulled a version.
  package var sharedAge: Int {
    let file: String = "\(contentPath)/\(Self.sharedFile)"
    let time: Date? =
      (try? FileManager.default.attributesOfItem(atPath: file))?[.modificationDate] as? Date
    return max(0, -Int(time?.timeIntervalSinceNow ?? 0))
  }

  /// Returns the version of the shared state that this directory is synced to.
  package func sharedVersion() throws -> Int {
    try shared()?.version ?? read().abandonedVersion ?? 0
  }

  /// Checks that the local state is not older than `version`, which a host has reported.
  /// - Throws: `Failure` (`state`).
  package func requireNewest(_ version: Int) throws {
    guard try version > sharedVersion() else { return }
    throw Failure(
      .state,
      "the keys and records on the hosts are newer than those in \(path)",
      why: "another run has changed the cluster in the meantime",
      remedy: Remedy("\(.runAgain)")
    )
  }

  package func record(shared: SharedRecord) throws {
    try write(Array(JSONEncoder().encode(shared)), to: Self.sharedFile)
  }
}
