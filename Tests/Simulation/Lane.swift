// SPDX-License-Identifier: Apache-2.0

import Dispatch
import Synchronization
import Values

/// Runs all tasks of a sequence one after the other, on a clock that jumps when all of them sleep.
///
/// So the operations wait and overlap as they do for users, and a seed always gives the same run.
final class Lane: TaskExecutor, TimeSource {
  private struct State {
    var now = Duration.zero
    /// The jobs in the queue.
    var pending = 0
    var sleepers: [(end: Duration, task: CheckedContinuation<Void, Never>)] = []
  }

  /// Simulated machines do all at once, so asking them more often finds nothing new.
  private static let shortestSleep = Duration.seconds(60)

  private let queue = DispatchQueue(label: "simulation")
  private let state = Mutex(State())

  static func run<Result: Sendable>(_ body: @Sendable @escaping () async -> Result) async -> Result
  {
    let lane = Lane()
    return await Time.$source.withValue(lane) {
      await Task(executorPreference: lane, operation: body).value
    }
  }

  var now: Duration { state.withLock { $0.now } }

  func sleep(for duration: Duration) async throws {
    try Task.checkCancellation()
    await withCheckedContinuation { task in
      state.withLock { $0.sleepers.append(($0.now + max(duration, Self.shortestSleep), task)) }
      post {}
    }
    try Task.checkCancellation()
  }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    post { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }

  private func post(_ work: @escaping @Sendable () -> Void) {
    state.withLock { $0.pending += 1 }
    queue.async {
      work()
      self.nextSleeper()?.resume()
    }
  }

  /// Ends a job; after the last one, returns the task that wakes first.
  private func nextSleeper() -> CheckedContinuation<Void, Never>? {
    state.withLock { state in
      state.pending -= 1
      guard state.pending == 0,
        let first = state.sleepers.enumerated().min(by: { $0.element.end < $1.element.end })
      else { return nil }
      state.now = first.element.end
      return state.sleepers.remove(at: first.offset).task
    }
  }
}
