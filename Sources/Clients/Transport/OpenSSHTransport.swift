// SPDX-License-Identifier: Apache-2.0

import Platform
package import Values

/// Reaches a host with this machine's ssh client: one connection for each host, a session per run.
///
/// Host keys are always verified. Users other than root need sudo, which gets a password over
/// standard input, and only if it asks for one. After a timeout, a cancellation or a network
/// failure, a script stops when it next writes output, because nobody reads it.
package struct OpenSSHTransport: Transport {
  package let host: String
  let destination: SSHDestination
  private let connection: SSHConnection
  private let shell: RootShell
  package var minimumTimeout: MinimumTimeout { shell.minimumTimeout }

  /// Creates the transport, which connects at the first use.
  ///
  /// `askPassword` gets the host's name if sudo needs a password, and returns nil if there is none.
  /// `onFirstUse` gets the fingerprint of a key that `accept-new` trusts.
  package init(
    host: String,
    destination: SSHDestination,
    minimumTimeout: MinimumTimeout = .standard,
    onFirstUse: @escaping @Sendable (String) async -> Void = { _ in },
    askPassword: @escaping @Sendable (String) async throws -> Sensitive?
  ) {
    self.host = host
    self.destination = destination
    connection = SSHConnection(
      host: host,
      destination: destination,
      limits: SSHLimits(minimumTimeout),
      onFirstUse: onFirstUse
    )
    shell = RootShell(
      host: host,
      launcher: SSHLauncher(connection: connection),
      minimumTimeout: minimumTimeout,
      askPassword: askPassword
    )
  }

  package func run(
    script: String,
    deadline: Duration,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    try await shell.run(script: script, deadline: deadline, onLine: onLine)
  }

  package func stream(script: String, _ data: ScriptData, deadline: Duration) async throws
    -> ScriptResult
  {
    try await shell.stream(script: script, data, deadline: deadline)
  }

  package func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: FileMode,
    onProgress: @Sendable (Int) async -> Void
  ) async throws {
    try await shell.upload(file: file, to: path, digest: digest, mode: mode, onProgress: onProgress)
  }

  package func forward(to address: String, port: Int) async throws -> Int {
    try await connection.reaching(address).forward(to: address, port: port)
  }

  package func privateForward(to address: String, port: Int) async throws -> String? {
    try await connection.reaching(address).privateForward(to: address, port: port)
  }

  /// Connects, and returns the key in known_hosts that the host was verified with; nil if there is
  /// none.
  package func verifiedHostKey() async throws -> String? {
    VerifiedHostKey.find(inLog: SSHConnection.readLog(try await connection.arguments().log))
  }

  /// Returns the text of a `HostKeyRule` that can be applied without querying the host; nil for
  /// known_hosts.
  package func pinnedHostKey() async throws -> String? {
    try await connection.pinned()?.description
  }

  /// Runs the user's login shell on the terminal of this process, and returns its exit code.
  package func openShell() async throws -> Int32 {
    try await LocalCommand(["ssh"] + connection.arguments().shell).runInForeground()
  }

  package func close() async {
    await connection.close()
  }
}

private struct SSHLauncher: Launcher {
  let connection: SSHConnection

  func launch(_ words: [String]) async throws -> Launch {
    // exec replaces the user's login shell.
    let command = "exec " + Shell.command(words)
    return Launch(
      executable: "ssh",
      arguments: try await connection.arguments().session(command: command)
    )
  }

  func failure(of outcome: SessionOutcome) async -> Failure {
    await connection.failure(of: outcome)
  }
}
