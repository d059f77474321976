// SPDX-License-Identifier: Apache-2.0

import Platform
package import Values

/// Runs scripts on this machine, like `OpenSSHTransport` on others.
package struct LocalTransport: Transport {
  package let host: String
  private let shell: RootShell
  package var minimumTimeout: MinimumTimeout { shell.minimumTimeout }

  /// `askPassword` gets the host's name if sudo needs a password, and returns nil if there is none.
  package init(
    host: String,
    minimumTimeout: MinimumTimeout = .standard,
    askPassword: @escaping @Sendable (String) async throws -> Sensitive?
  ) {
    self.host = host
    shell = RootShell(
      host: host,
      launcher: LocalLauncher(host: host),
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

  /// Returns `port`, because this machine needs no forward.
  ///
  /// `address` must belong to this machine, and the port must also be open on 127.0.0.1.
  package func forward(to address: String, port: Int) async throws -> Int {
    guard address.hasPrefix("127.") || address == "localhost" || Self.isOwn(address) else {
      throw Failure(
        .unreachable,
        host: host,
        "\(address) is not an address of this machine",
        remedy: "add ssh to this host in the spec"
      )
    }
    return port
  }

  package func privateForward(to address: String, port: Int) async throws -> String? { nil }

  package func close() async {}

  /// Tries to bind a socket, which only works for addresses of this machine.
  private static func isOwn(_ address: String) -> Bool {
    var target = sockaddr_in()
    target.sin_family = sa_family_t(AF_INET)
    guard inet_pton(AF_INET, address, &target.sin_addr) == 1 else { return false }
    let descriptor = socket(AF_INET, SocketType.datagram, 0)
    guard descriptor >= 0 else { return false }
    defer { Platform.close(descriptor) }
    return withUnsafePointer(to: target) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
  }
}

private struct LocalLauncher: Launcher {
  let host: String

  func launch(_ words: [String]) async throws -> Launch {
    Launch(executable: words[0], arguments: Array(words.dropFirst()))
  }

  func failure(of outcome: SessionOutcome) async -> Failure {
    Failure(
      .step,
      host: host,
      "the script's shell ended without a result",
      why: outcome.allOutput,
      remedy: "check whether the machine ran out of memory (dmesg), then run the command again"
    )
  }
}
