// SPDX-License-Identifier: Apache-2.0

package import Values

/// The result of the last run of `verify`'s checks, if some failed.
package struct FailedChecks: Sendable, Equatable, Codable {
  let count: Int
  /// The host that most of the failed checks involve.
  package let host: String?
  /// How many failed checks involve `host`.
  let involving: Int
  let examples: [String]
  let time: String

  package init(count: Int, host: String?, involving: Int, examples: [String], time: Timestamp) {
    self.count = count
    self.host = host
    self.involving = involving
    self.examples = examples
    self.time = time.description
  }
}
