// SPDX-License-Identifier: Apache-2.0

package import Values

/// Runs scripts on one host and uploads files to it.
///
/// `OpenSSHTransport` is for other hosts, `LocalTransport` for this machine.
package protocol Transport: Sendable {
  /// The host's name, for errors.
  var host: String { get }

  /// The lower bound that `--timeout` sets for every script deadline and connection timeout.
  var minimumTimeout: MinimumTimeout { get }

  /// Runs `script` as root with the POSIX shell.
  ///
  /// The script travels over standard input, never in arguments. `onLine` gets each line of output
  /// as it arrives. Any exit code is a result, not an error.
  /// - Throws: `Failure`: `unreachable` if the host cannot be reached or rejects the login,
  ///   `deadline` if time runs out; `CancellationError`.
  func run(
    script: String,
    deadline: Duration,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult

  /// Runs `script` like `run`, with a stream as its standard input or output.
  /// - Throws: the errors of `run`, and those of the stream's source or sink.
  func stream(script: String, _ data: ScriptData, deadline: Duration) async throws -> ScriptResult

  /// Uploads a local file to `path` as root.
  ///
  /// The file has a temporary name until its digest is verified and its mode is set.
  func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: FileMode,
    onProgress: @Sendable (Int) async -> Void
  ) async throws

  /// Forwards a TCP port of 127.0.0.1 to `address:port` as seen from the host, until `close`.
  func forward(to address: String, port: Int) async throws -> Int

  /// Forwards a Unix socket to `address:port` as seen from the host, until `close`.
  ///
  /// Unlike a port, the socket is not accessible to other users of this machine. Returns nil if
  /// this machine is the host.
  func privateForward(to address: String, port: Int) async throws -> String?

  /// Ends the connection and its forwards.
  func close() async
}

extension Transport {
  package var minimumTimeout: MinimumTimeout { .standard }
}

/// The result of a script.
package struct ScriptResult: Sendable, Equatable {
  package var exitCode: Int32
  package var standardOutput: String
  package var standardError: String
  package init(exitCode: Int32, standardOutput: String, standardError: String) {
    self.exitCode = exitCode
    self.standardOutput = standardOutput
    self.standardError = standardError
  }
}
