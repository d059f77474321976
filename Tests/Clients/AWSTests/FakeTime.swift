// SPDX-License-Identifier: Apache-2.0

import Synchronization
import Values

@testable import AWS

/// A clock that only sleep moves, and a random generator that always returns the maximum.
final class FakeTime: Sendable {
  private struct State {
    var slept: Duration = .zero
    var sleeps: [Duration] = []
  }

  private let start: Timestamp
  private let state = Mutex(State())

  init(_ start: Timestamp = Timestamp(seconds: 1_440_938_160)) {
    self.start = start
  }

  var sleeps: [Duration] { state.withLock { $0.sleeps } }

  /// Moves the clock without a sleep.
  func pass(_ duration: Duration) {
    state.withLock { $0.slept += duration }
  }

  var timing: Timing {
    Timing(
      now: { [self] in
        start.advanced(bySeconds: state.withLock { $0.slept.components.seconds })
      },
      elapsed: { [self] in state.withLock { $0.slept } },
      sleep: { [self] duration in
        state.withLock {
          $0.slept += duration
          $0.sleeps.append(duration)
        }
      },
      random: { $0 }
    )
  }
}

/// Answers requests from a closure, and records them.
final class ScriptedExchange: Exchange {
  private let log = Mutex<[HTTPRequest]>([])
  private let answer: @Sendable (HTTPRequest, Int) throws -> HTTPResponse

  /// `answer` gets each request and the number of earlier ones.
  init(_ answer: @escaping @Sendable (HTTPRequest, Int) throws -> HTTPResponse) {
    self.answer = answer
  }

  var requests: [HTTPRequest] { log.withLock { $0 } }

  func send(_ request: HTTPRequest, timeout: Duration, limit: Int) async throws -> HTTPResponse {
    let count = log.withLock {
      $0.append(request)
      return $0.count - 1
    }
    return try answer(request, count)
  }
}

extension HTTPResponse {
  static func ok(_ text: String) -> Self { .init(status: 200, body: Array(text.utf8)) }

  static func status(_ status: Int, _ text: String = "", date: String? = nil) -> Self {
    .init(status: status, headers: date.map { [.init("Date", $0)] } ?? [], body: Array(text.utf8))
  }
}

extension SystemAccess {
  /// A system with files from a dictionary, and without processes or a network.
  static func test(
    _ environment: [String: String] = [:],
    files: [String: String] = [:],
    time: FakeTime = FakeTime(),
    exchange: (any Exchange)? = nil
  ) -> Self {
    var system = SystemAccess(
      environment: environment,
      exchange: exchange ?? ScriptedExchange { _, _ in throw ExchangeError.refused },
      timing: time.timing
    )
    system.readFile = { files[$0].map { Array($0.utf8) } }
    return system
  }
}

extension Credentials {
  static let example = Credentials(
    accessKeyID: "AKIDEXAMPLE",
    secretAccessKey: Sensitive("wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"),
    origin: "a test"
  )
}
