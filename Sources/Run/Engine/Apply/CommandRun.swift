// SPDX-License-Identifier: Apache-2.0

import Essentials
import Synchronization

/// One run of a command, under whose ID the journal lists the changes and the result.
package final class CommandRun: Sendable {
  @TaskLocal package static var current: CommandRun?

  private let id: String =
    "\(Int(Date().timeIntervalSince1970))-\(UInt32.random(in: 0...UInt32.max))"
  /// nil until the command runs steps.
  private let opened = Mutex<Journal?>(nil)

  package init() {}

  package func journal(in state: StateDirectory) -> Journal {
    opened.withLock { known in
      let journal: Journal = known ?? Journal(in: state, run: id)
      known = journal
      return journal
    }
  }

  /// Records the command's last line of output, unless the command has run no steps.
  package func end(_ lastLine: String, isGood: Bool, cause: String? = nil) async {
    let journal: Journal? = opened.withLock { $0 }
    await journal?.add(isGood ? .succeeded : .failed, subject: lastLine, detail: cause)
  }
}
