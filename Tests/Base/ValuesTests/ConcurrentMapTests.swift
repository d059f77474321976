// SPDX-License-Identifier: Apache-2.0

import Synchronization
import Testing

@testable import Values

@Suite struct ConcurrentMapTests {
  @Test(arguments: [0, 1, 2, 1000])
  func keepsOrder(count: Int) async throws {
    let elements = Array(0..<count)
    let results = try await elements.concurrentMap { element in
      // Some elements take longer, so that later ones finish first.
      (0..<(element.isMultiple(of: 7) ? 5000 : 1)).reduce(element) { sum, _ in sum &+ 0 } * 2
    }
    #expect(results == elements.map { $0 * 2 })
  }

  @Test func keepsTheLoadWithinItsLimit() async throws {
    let running = Mutex<[Int]>([])
    let weights = [1, 3, 2, 9, 1, 1, 1, 1, 1, 4, 2]
    let seen = try await weights.concurrentMap(limit: 4, weight: \.self) { weight in
      running.withLock { $0.append(weight) }
      for _ in 0..<50 { await Task.yield() }
      return running.withLock { all in
        defer { all.remove(at: all.firstIndex(of: weight) ?? 0) }
        return all
      }
    }
    #expect(seen.allSatisfy { $0 == [9] || $0.reduce(0, +) <= 4 }, "\(seen)")
  }

  @Test func rethrowsErrors() async {
    await #expect(throws: InvalidValue.self) {
      try await Array(0..<100).concurrentMap { element in
        guard element != 63 else { throw InvalidValue(kind: "number", text: "63") }
      }
    }
  }

  @Test func splitsIntoChunks() {
    #expect([1, 2, 3, 4, 5].chunks(of: 2) == [[1, 2], [3, 4], [5]])
    #expect([Int]().chunks(of: 2).isEmpty)
  }
}
