// SPDX-License-Identifier: Apache-2.0

/// The signals that the parent process has told this one to ignore, as `nohup` does.
package enum IgnoredSignals {
  /// Read this before changing how the process handles one of these signals.
  package static let atStart: Set<Int32> = Set(
    [SIGHUP, SIGINT, SIGQUIT, SIGTERM].filter(isIgnored)
  )

  private static func isIgnored(_ number: Int32) -> Bool {
    var action = sigaction()
    sigaction(number, nil, &action)
    #if canImport(Darwin)
    let handler: sig_t? = action.__sigaction_u.__sa_handler
    #else
    let handler: sig_t? = action.__sigaction_handler.sa_handler
    #endif
    return unsafeBitCast(handler, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
  }
}
