// SPDX-License-Identifier: Apache-2.0

import Transport
import Values

/// Something that a run waits for.
struct PendingCondition: Sendable, Equatable {
  /// The value for `--tolerate`: `NAMESPACE/NAME` of a workload, or the name of a finding.
  let name: String
  let text: String
}

extension [PendingCondition] {
  /// The options that let a run continue without waiting for these items.
  var options: String {
    TerminalText.escape(
      Set(map(\.name)).sorted().prefix(20).map { "--tolerate \($0)" }.joined(separator: " ")
    )
  }
}

/// The polling loop for workloads and health checks; a `rule` closure reports what is not ready.
struct WorkloadWait: Sendable {
  /// The result of one evaluation of a rule.
  struct PollResult {
    var lags: [PendingCondition]
    /// A progress count; the time limit restarts whenever it reaches a new high.
    var progress: Int = 0
    /// A problem that waiting does not solve.
    var lastingProblem: String?
  }

  /// A wait that ended without success.
  struct Stall {
    var failure: Failure
    /// Empty if the rule could not read the cluster.
    let lags: [PendingCondition]
  }

  var timeout: Duration
  var tolerated: Set<String> = []
  let events: EventSink
  /// Whether `--timeout` sets the time limit.
  var followsOption: Bool = true
  var leastPause: Duration = .zero
  /// How long the API may deny each request, as a server does that has just started; nil if a
  /// denial is a reason to wait like any other.
  var denialLimit: Duration? = .seconds(10)
  /// Whether a slow rule is repeated less often; false for one that itself waits for a change.
  var backsOff: Bool = true
  /// Whether the run's `WaitInterlude` may work between two polls.
  var takesInterludes: Bool = true

  /// Repeats `rule` until only tolerated workloads are pending, and then returns nil.
  ///
  /// `watch` looks for a problem that waiting does not solve, also while `rule` gets no answer.
  func stall(
    until what: String,
    watch: () async throws -> String? = { nil },
    _ rule: () async throws -> PollResult
  ) async throws -> Stall? {
    var poll: Poll = Poll(until: what, timeout: timeout, events)
    var lastAnswer: Duration = Time.now
    while true {
      let start: Duration = poll.elapsed
      var look: PollResult = PollResult(lags: [])
      var reasons: [String]
      var least: Duration = leastPause
      do {
        look = try await rule()
        look.lags.removeAll { tolerated.contains($0.name) }
        if look.lags.isEmpty { return nil }
        reasons = look.lags.prefix(10).map(\.text)
        lastAnswer = Time.now
      } catch let failure as Failure where [.unreachable, .step].contains(failure.kind) {
        reasons = [failure.why ?? failure.what]
        lastAnswer = Time.now
      } catch let failure as Failure where failure.kind.isAccessDenied {
        if let denialLimit, Time.now >= lastAnswer + min(timeout, denialLimit) { throw failure }
        reasons = [failure.why ?? failure.what]
        least = max(least, .seconds(1))
      }
      let pause: Duration = Self.pause(
        after: backsOff ? poll.elapsed - start : .zero,
        waited: poll.elapsed
      )
      poll.extend(for: look.progress)
      if takesInterludes { await poll.takeInterlude() }
      if let problem = look.lastingProblem {
        reasons.append(problem)
      } else if let problem = try await watch() {
        look.lastingProblem = problem
        reasons.insert(problem, at: 0)
      } else if try await poll.again(reasons.joined(separator: "; "), after: max(pause, least)) {
        continue
      }
      var failure: Failure = poll.failure(reasons.joined(separator: "\n"))
      // The hint goes into the message, because callers replace the remedy with their own.
      if followsOption, look.lastingProblem == nil {
        failure.what += " (\(MinimumTimeout.option(beyond: timeout)) waits longer)"
      }
      failure.recommend(Applier.continueRemedy)
      return Stall(failure: failure, lags: look.lags)
    }
  }

  /// Returns the delay before the next poll, which is longer for the slow checks of large clusters.
  ///
  /// It is between 200 ms and 5 s. Within that range, it is at most a quarter of the time `waited`
  /// so far.
  static func pause(after check: Duration, waited: Duration) -> Duration {
    min(max(.milliseconds(200), min(check * 5, waited / 4)), .seconds(5))
  }

  /// Like `stall`, for waits that a run cannot continue without.
  /// - Throws: `Failure` (`deadline`) with `remedy`, and the options that tolerate the pending
  ///   workloads.
  func until(_ what: String, remedy: Remedy, _ rule: () async throws -> [PendingCondition])
    async throws
  {
    guard var stall = try await stall(until: what, { PollResult(lags: try await rule()) }) else {
      return
    }
    stall.failure.recommend(remedy)
    throw stall.offeringOptions
  }
}

extension WorkloadWait.Stall {
  /// The failure, with the `--tolerate` options for the pending workloads added to its remedy.
  var offeringOptions: Failure {
    let named: [PendingCondition] = lags.filter { !$0.name.isEmpty }
    return named.isEmpty
      ? failure : failure.adding(remedy: "to continue anyway, add \(named.options)")
  }
}

extension HealthCheck {
  var workloads: WorkloadWait {
    WorkloadWait(timeout: timeout, tolerated: tolerated, events: events)
  }
}
