// SPDX-License-Identifier: Apache-2.0

import Platform
import Synchronization
import Values

/// Terminal prompts that Ctrl-C can cancel.
enum Prompt {
  private static let openQuestions = Mutex<Int>(0)

  /// Whether the terminal shows a password prompt, which the status line must not erase.
  static var isAsking: Bool { openQuestions.withLock { $0 > 0 } }

  /// Prompts for a password with echo off; returns nil without a terminal.
  /// - Throws: `CancellationError` after Ctrl-C.
  static func secret(_ question: String) throws -> Sensitive? {
    var before = termios()
    guard tcgetattr(STDIN_FILENO, &before) == 0 else { return nil }
    openQuestions.withLock { $0 += 1 }
    defer { openQuestions.withLock { $0 -= 1 } }
    _ = question.withCString { write(STDERR_FILENO, $0, strlen($0)) }
    var hidden = before
    hidden.c_lflag &= ~tcflag_t(ECHO)
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden)
    defer {
      tcsetattr(STDIN_FILENO, TCSAFLUSH, &before)
      // With echo off, the terminal did not show the user's newline, so print one.
      _ = write(STDERR_FILENO, "\n", 1)
    }
    return try answer().map { Sensitive($0) }
  }

  /// Reads a line from standard input.
  ///
  /// Ctrl-C throws instead of exiting, so that callers can clean up, for example unpacked keys.
  /// - Throws: `CancellationError`.
  static func answer() throws -> String? {
    var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
    while true {
      let count = poll(&input, 1, 100)
      try Task.checkCancellation()
      if count > 0 { return readLine() }
      if count < 0, errno != EINTR { return nil }
    }
  }
}
