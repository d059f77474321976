// SPDX-License-Identifier: Apache-2.0

import Dispatch
import Synchronization
import Values

/// Runs all tasks of a sequence one after the other, on a clock that jumps when all of them sleep.
///
/// So the operations wait and overlap as they do for users, and a seed always gives the same run.
final class SerialScheduler: TaskExecutor, TimeSource {
  private struct State {
    var now = Duration.zero
    /// The jobs in the queue.
    var pending = 0
    var sleeps = 0
    var sleepers: [(id: Int, end: Duration, task: CheckedContinuation<Void, Never>)] = []
  }

  /// Simulated machines do all at once, so asking them more often finds nothing new.
  private let shortestSleep: Duration
  /// nil if the date is that of the system.
  private let start: Timestamp?

  private let queue = DispatchQueue(label: "simulation")
  private let state = Mutex(State())

  static var current: SerialScheduler? { Time.source as? SerialScheduler }

  init(shortestSleep: Duration = .seconds(60), start: Timestamp? = nil) {
    self.shortestSleep = shortestSleep
    self.start = start
  }

  func run<Result: Sendable>(_ body: @Sendable @escaping () async -> Result) async -> Result {
    await Time.$source.withValue(self) {
      await Task(executorPreference: self, operation: body).value
    }
  }

  var now: Duration { state.withLock { $0.now } }
  var date: Timestamp? { start?.advanced(bySeconds: now.components.seconds) }

  func sleep(for duration: Duration) async throws {
    try await sleep(exactly: max(duration, shortestSleep))
  }

  func sleep(exactly duration: Duration) async throws {
    try Task.checkCancellation()
    let id = state.withLock { state in
      state.sleeps += 1
      return state.sleeps
    }
    await withTaskCancellationHandler {
      await withCheckedContinuation { task in
        state.withLock { $0.sleepers.append((id, $0.now + duration, task)) }
        post {}
      }
    } onCancel: {
      state.withLock { state in
        guard let index = state.sleepers.firstIndex(where: { $0.id == id }) else { return }
        state.sleepers[index].end = state.now
      }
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
