// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Engine
import Essentials
import Spec
package import Values

/// The sharing that `up` begins for `offsite`, or for a maintenance service without a passphrase.
///
/// The plan needs the key of the shared state, but a new cluster has no state to share before the
/// run. So the key is drafted first, and recorded after the run.
package struct ServiceSharing: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) { self.session = session }

  private var state: StateDirectory { session.state }

  /// The key of the spec that waits for `up` to share the state.
  private var waitingKey: String? {
    get throws {
      let cluster: ClusterSpec = session.cluster
      let key: String? =
        cluster.maintenance.sharesState
        ? "maintenance.service" : cluster.offsite.map { _ in "offsite" }
      return try key != nil && state.shared() == nil ? key : nil
    }
  }

  /// Returns a session whose plans have the key for `passphrase`, if `up` has to share the state.
  package func draftingKey(passphrase: @autoclosure () throws -> Sensitive) async throws
    -> ClusterSession
  {
    guard let waiting = try waitingKey else { return session }
    // If others share a state already, the run stops with the advice to pull it.
    let newest: Int = (try? await StateServers(session).versions().values.max()) ?? 0
    guard try newest <= state.sharedVersion() else { return session }
    await session.events(
      .note("\(waiting) needs shared state, which a passphrase protects")
    )
    let key: Data = try JSONEncoder().encode(EncryptedFile.Key(passphrase: passphrase()))
    return session.drafting(sharedKey: StateDirectory.canonical(sharedKey: Array(key)))
  }

  /// Whether `draftingKey` has made a key.
  package var hasDraftedKey: Bool { session.stateReader.draftedSharedKey != nil }

  /// Shares the state with the drafted key, if there is one.
  package func shareWithDraftedKey() async throws {
    guard let key = session.stateReader.draftedSharedKey else { return }
    try await SharedState(session).share { Data(key.reveal()) }
    await session.events(.note("others can now run `kubewright state pull` with the passphrase"))
  }

  /// Returns the warning for each plan until the state is shared.
  func warnings() throws -> [String] {
    guard let waiting = try waitingKey else { return [] }
    return [
      "\(waiting) needs shared state: `kubewright up` shares the state at its end, "
        + "encrypted with your passphrase"
    ]
  }
}
