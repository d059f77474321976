// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Engine
import Essentials
import Spec
package import Values

/// The sharing that `up` begins for a maintenance service without a passphrase file.
///
/// The plan needs the key of the shared state, but a new cluster has no state to share before the
/// run. So the key is drafted first, and recorded after the run.
extension ClusterSession {
  /// Whether the service waits for `up` to share the state.
  var awaitsSharing: Bool {
    get throws { try cluster.maintenance.sharesState && state.shared() == nil }
  }

  /// Returns a session whose plans have the key for `passphrase`, if `up` has to share the state.
  package func draftingSharedKey(passphrase: @autoclosure () throws -> Sensitive) async throws
    -> Self
  {
    guard try awaitsSharing else { return self }
    // If others share a state already, the run stops with the advice to pull it.
    let newest: Int = (try? await StateServers(self).versions().values.max()) ?? 0
    guard try newest <= state.sharedVersion() else { return self }
    await events(.note("maintenance.service needs shared state, which a passphrase protects"))
    let key: Data = try JSONEncoder().encode(EncryptedFile.Key(passphrase: passphrase()))
    return drafting(sharedKey: StateDirectory.canonical(sharedKey: Array(key)))
  }

  /// Whether `draftingSharedKey` has made a key.
  package var hasDraftedSharedKey: Bool { stateReader.draftedSharedKey != nil }

  /// Shares the state with the drafted key, if there is one.
  package func shareWithDraftedKey() async throws {
    guard let key = stateReader.draftedSharedKey else { return }
    try await SharedState(self).share { Data(key.reveal()) }
    await events(.note("others can now run `kubewright state pull` with the passphrase"))
  }

  /// Returns the warning for each plan until the state is shared.
  func sharingWarnings() throws -> [String] {
    guard try awaitsSharing else { return [] }
    return [
      "maintenance.service needs shared state: `kubewright up` shares the state at its end, "
        + "encrypted with your passphrase"
    ]
  }
}
