// SPDX-License-Identifier: Apache-2.0

/// Several failures of one run.
package struct Failures: Error, Sendable, CustomStringConvertible {
  package let failures: [Failure]

  package init(_ failures: [Failure]) {
    self.failures = failures
  }

  package var description: String {
    failures.map(\.description).joined(separator: "\n")
  }
}
