// SPDX-License-Identifier: Apache-2.0

import Dispatch
import Platform
import Synchronization

/// Handles Ctrl-C: the first one cancels the work, and the second one ends the process.
///
/// SIGTERM and SIGHUP cancel the work too, and end the process if the work does not stop in time.
/// A signal that was ignored at the start stays ignored.
final class Interrupts: Sendable {
  private let first = Mutex<ContinuousClock.Instant?>(nil)
  /// A queue with its own thread, which runs even if the work occupies all other threads.
  private let queue = DispatchQueue(label: "interrupts")
  private let lastWords: String

  private init(lastWords: String) { self.lastWords = lastWords }

  /// The window for ignoring a repeated signal, because `timeout` and sudo may deliver one signal
  /// twice.
  private static let echo = Duration.milliseconds(100)

  /// Waits for `work`, and cancels it if the user or the system interrupts the process.
  static func value<Result>(of work: Task<Result, any Error>, lastWords: String) async throws
    -> Result
  {
    let interrupts = Interrupts(lastWords: lastWords)
    let numbers: Set<Int32> = Set([SIGINT, SIGTERM, SIGHUP]).subtracting(IgnoredSignals.atStart)
    let sources = numbers.map { number in
      signal(number, SIG_IGN)
      let source = DispatchSource.makeSignalSource(signal: number, queue: interrupts.queue)
      source.setEventHandler {
        if number == SIGINT { interrupts.noteKey() } else { interrupts.endSoon() }
        // Cancel on another queue, because slow cancellation handlers would block further signals.
        DispatchQueue(label: "cancel").async { work.cancel() }
      }
      source.resume()
      return source
    }
    defer { for source in sources { source.cancel() } }
    return try await work.value
  }

  private func endSoon() {
    queue.asyncAfter(deadline: .now() + 8) { [lastWords] in
      Self.say(lastWords)
      _exit(130)
    }
  }

  private func noteKey() {
    guard let since = first.withLock({ $0 }) else {
      first.withLock { $0 = .now }
      queue.asyncAfter(deadline: .now() + 1) {
        Self.say("stopping; press Ctrl-C again to exit immediately")
      }
      return
    }
    guard .now - since >= Self.echo else { return }
    Self.say(lastWords)
    _exit(130)
  }

  /// Writes directly to standard error, because the console may be waiting for a free thread or
  /// blocked on a full pipe.
  private static func say(_ text: String) {
    var errors = pollfd(fd: STDERR_FILENO, events: Int16(POLLOUT), revents: 0)
    guard poll(&errors, 1, 0) > 0 else { return }
    _ = "\n\(text)\n".withCString { write(STDERR_FILENO, $0, strlen($0)) }
  }
}
