// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// A regular expression that is compiled when it is first needed, and only then.
final class Pattern: Sendable {
  let text: String
  private let compiled = Mutex<Regex<AnyRegexOutput>?>(nil)

  init(_ text: String) { self.text = text }

  func matches(_ value: String) -> Bool {
    compiled.withLock { expression in
      if expression == nil { expression = try? Regex(text).matchingSemantics(.unicodeScalar) }
      return (try? expression?.wholeMatch(in: value)) != nil
    }
  }
}
