// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// Where a cluster's keys and certificates are kept.
package protocol CredentialStore: Sendable {
  /// Creates missing keys and certificates, and renews those that expire soon, without writing them.
  func draft(cluster: ClusterSpec) async throws -> PKIOutcome

  /// Writes what `draft` created.
  func save(_ outcome: PKIOutcome) throws

  /// Reads the keys and certificates that `cluster` needs.
  func load(cluster: ClusterSpec) async throws -> PKIOutcome

  /// The digest by which hosts know whose cluster they belong to; nil without a CA.
  func owner() throws -> Digest?

  // How a CA is replaced. Each step is safe to repeat.

  func rotation(of name: AuthorityName) throws -> RotationPhase
  func trustNew(_ name: AuthorityName, in cluster: ClusterSpec) throws
  func signWithNew(_ name: AuthorityName) throws
  func distrustOld(_ name: AuthorityName) throws
  /// The CAs that have expired, or with `isReplaced` those that expired before a new one took over.
  func expiredAuthorities(isReplaced: Bool) throws -> [AuthorityName]

  // How CAs are replaced whose keys are lost.

  /// Whether a CA's certificate from a host has expired; `draft` then leaves it out.
  func hasExpired(authority: String) -> Bool
  /// Stores what the hosts had. `draft` then makes new CAs, which are trusted beside the lost ones.
  func takeOver(_ found: SurvivingKeys) throws
  /// Makes all hosts use certificates of the new CAs.
  func removeBorrowedLeaves() throws
  func distrustLostAuthorities() throws

  // How the key that encrypts secrets is replaced.

  func encryptionKeyRotation() throws -> RotationPhase
  func addEncryptionKey() throws
  func useNewEncryptionKey() throws
  func removeOldEncryptionKeys() throws

  // How the key that signs the tokens of service accounts is replaced.

  func tokenKeyRotation() throws -> RotationPhase
  func addTokenKey(in cluster: ClusterSpec) throws
  func signWithNewTokenKey() throws
  func removeOldTokenKey() throws

  // What a restore needs; `folder` has its unpacked backup.

  /// Returns nil if the backup is from another cluster.
  func heldKeys(withBackup folder: String?) throws -> HeldKeys?

  /// Gives these retired keys to the API servers again, until the next rotation.
  func recallEncryptionKeys(named names: Set<String>, withBackup folder: String?) throws
}

extension PKIStore: CredentialStore {}
