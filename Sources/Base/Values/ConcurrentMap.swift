// SPDX-License-Identifier: Apache-2.0

import Essentials

/// Cached, because Foundation reads several files to count the cores.
private let cores = ProcessInfo.processInfo.activeProcessorCount

extension Array where Element: Sendable {
  /// Transforms the elements on all cores and keeps their order.
  /// - Throws: the first error of `transform`, or `CancellationError`.
  package func concurrentMap<Result: Sendable>(
    _ transform: @escaping @Sendable (Element) async throws -> Result
  ) async throws -> [Result] {
    try await concurrentMap(limit: cores, transform)
  }

  /// Transforms the elements concurrently for I/O-bound work, with a total `weight` of at most
  /// `limit` in flight.
  ///
  /// An element that exceeds `limit` runs alone.
  package func concurrentMap<Result: Sendable>(
    limit: Int,
    weight: (Element) -> Int = { _ in 1 },
    _ transform: @escaping @Sendable (Element) async throws -> Result
  ) async throws -> [Result] {
    let weights = map(weight)
    return try await withThrowingTaskGroup(of: (Int, Result).self) { group in
      var results: [Result?] = [Result?](repeating: nil, count: count)
      var load = 0
      for (index, element) in enumerated() {
        load += weights[index]
        while load > limit, let (done, result) = try await group.next() {
          results[done] = result
          load -= weights[done]
        }
        group.addTask {
          try Task.checkCancellation()
          return (index, try await transform(element))
        }
      }
      for try await (done, result) in group { results[done] = result }
      return results.compactMap(\.self)
    }
  }

  /// Splits the array wherever `key` changes.
  package func runs<Key: Equatable>(of key: (Element) -> Key) -> [[Element]] {
    var runs: [[Element]] = []
    var last: Key?
    for element in self {
      let next: Key = key(element)
      if last != .some(next) { runs.append([]) }
      runs[runs.count - 1].append(element)
      last = .some(next)
    }
    return runs
  }

  /// Splits the array into parts of at most `size` elements.
  package func chunks(of size: Int) -> [[Element]] {
    stride(from: 0, to: count, by: size).map { Array(self[$0..<Swift.min($0 + size, count)]) }
  }
}
