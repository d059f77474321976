// SPDX-License-Identifier: Apache-2.0

import Values

/// Starts commands on a host.
protocol Launcher: Sendable {
  /// Returns the local command that runs `words` on the host.
  func launch(_ words: [String]) async throws -> Launch
  /// Explains why a session ended before root's sh ran, or without the script's exit code.
  func failure(of outcome: SessionOutcome) async -> Failure
}

/// Runs scripts and uploads files as root, through a `Launcher`.
struct RootShell: Sendable {
  let host: String
  let sudo: SudoAccess
  let launcher: any Launcher
  let minimumTimeout: MinimumTimeout
  private let queue = SessionQueue()

  init(
    host: String,
    launcher: any Launcher,
    minimumTimeout: MinimumTimeout,
    askPassword: @escaping @Sendable (String) async throws -> Sensitive?
  ) {
    self.host = host
    self.launcher = launcher
    self.minimumTimeout = minimumTimeout
    sudo = SudoAccess(host: host, askPassword: askPassword)
  }

  /// See `Transport.run`.
  ///
  /// The deadline starts when the host is connected.
  func run(
    script: String,
    deadline: Duration,
    onLine: (String) async -> Void
  ) async throws -> ScriptResult {
    try await result(
      of: session(.script, input: .text(framed(script)), deadline: deadline, onLine: onLine)
    )
  }

  /// See `Transport.stream`.
  func stream(script: String, _ data: ScriptData, deadline: Duration) async throws -> ScriptResult {
    let text: [UInt8] = framed(script)
    switch data {
    case .output(let sink):
      return try await result(
        of: session(.script, input: .text(text), sink: sink, deadline: deadline) { _ in }
      )
    case .input(let source):
      let input: SessionInput = .stream { sink in
        try await sink(text)
        try await source(sink)
      }
      return try await result(
        of: session(.reading(after: text.count), input: input, deadline: deadline) { _ in }
      )
    }
  }

  private func framed(_ script: String) -> [UInt8] {
    Array(RootScript.framed(minimumTimeout.shellStatement + script).utf8)
  }

  private func result(of outcome: SessionOutcome) async throws -> ScriptResult {
    guard let code = outcome.exitCode else { throw await launcher.failure(of: outcome) }
    return ScriptResult(
      exitCode: code,
      standardOutput: outcome.standardOutput,
      standardError: outcome.standardError
    )
  }

  /// Runs a session as root, and a second one if sudo needs a password.
  func session(
    _ script: RootScript,
    input: SessionInput,
    sink: ByteSink? = nil,
    deadline: Duration,
    onLine: (String) async -> Void
  ) async throws -> SessionOutcome {
    let deadline = minimumTimeout.limit(deadline)
    var password = try await sudo.password()
    while true {
      let token = Self.token()
      let session = RootSession(
        host: host,
        launch: try await launcher.launch(
          script.words(token: token, password: password != nil)
        ),
        token: token,
        password: password,
        input: input,
        sink: sink,
        deadline: deadline
      )
      let outcome = try await queue.run(within: deadline) {
        try input.rewind()
        return try await session.run(onLine: onLine)
      }
      if outcome.isReady || outcome.expired {
        guard outcome.expired, outcome.exitCode == nil else { return outcome }
        throw Failure(
          .deadline,
          host: host,
          "the script did not finish within \(deadline.inSeconds)",
          why: outcome.allOutput,
          remedy: "if the host is slow, run the command again with "
            + "\(MinimumTimeout.option(beyond: deadline)); otherwise find out on the host "
            + "what the script waits for"
        )
      }
      guard outcome.usesSudo else { throw await launcher.failure(of: outcome) }
      switch SudoResponse(outcome, host: host) {
      case .passwordNeeded where password == nil: password = try await sudo.ask()
      case .wrongPassword(let failure):
        await sudo.refuse(failure)
        throw failure
      case .refused(let failure): throw failure
      case .passwordNeeded, .silent: throw await launcher.failure(of: outcome)
      }
    }
  }

  /// Returns a random token that marks the session's control lines, so that script output cannot
  /// imitate them.
  private static func token() -> String {
    (0..<2).map { _ in
      let digits = String(UInt64.random(in: .min ... .max), radix: 16)
      return String(repeating: "0", count: 16 - digits.count) + digits
    }.joined()
  }
}

extension Duration {
  /// The duration for messages: `900 s`, `0.5 s`.
  var inSeconds: String {
    let (seconds, rest) = components
    let tenths = rest / 100_000_000_000_000_000
    return tenths == 0 ? "\(seconds) s" : "\(seconds).\(tenths) s"
  }
}
