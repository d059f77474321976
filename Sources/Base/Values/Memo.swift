// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// The recent results of a pure function, for work that each host or object would repeat.
///
/// All memos are equal, so that one does not change the equality of the value that holds it.
package final class Memo<Input: Hashable & Sendable, Output: Sendable>: Sendable, Equatable {
  private let known = Mutex<[Input: Output]>([:])

  package init() {}

  package func result(for input: Input, _ compute: () throws -> Output) rethrows -> Output {
    if let found = known.withLock({ $0[input] }) { return found }
    let output: Output = try compute()
    known.withLock { known in
      if known.count > 20_000 { known = [:] }
      known[input] = output
    }
    return output
  }

  package static func == (_: Memo, _: Memo) -> Bool { true }
}
