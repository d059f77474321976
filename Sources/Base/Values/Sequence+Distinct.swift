// SPDX-License-Identifier: Apache-2.0

extension Sequence where Element: Equatable {
  /// The elements in order, without duplicates.
  package var distinct: [Element] {
    reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
  }
}
