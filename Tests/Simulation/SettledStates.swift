// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Synchronization

/// The states in which a second `up` has run, because most cuts of an operation end in the same one.
final class SettledStates: Sendable {
  private struct State: Equatable {
    let cluster: ClusterSpec
    let settings: Settings
    let record: StateRecord?
    let secrets: [[Int]]
    let world: World.State
  }

  private let seen = Mutex<[State]>([])

  /// Remembers the state of `play`; returns whether `up` still has to run in it.
  func isNew(_ play: SequenceRunner, _ cluster: ClusterSpec) async -> Bool {
    // The end of a sequence reads the warnings of the last run.
    guard await play.world.leftBehind.isEmpty else { return true }
    let state = State(
      cluster: cluster,
      settings: play.settings,
      record: try? play.owner.state.read(),
      secrets: play.owner.credentials.present.secrets,
      world: await play.world.state
    )
    return seen.withLock { seen in
      guard !seen.contains(state) else { return false }
      seen.append(state)
      return true
    }
  }
}
