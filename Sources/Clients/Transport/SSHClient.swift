// SPDX-License-Identifier: Apache-2.0

import Platform
import Subprocess
import SystemPackage
import Values

/// Runs ssh to open a master or to send it a request.
enum SSHClient {
  /// Runs ssh without standard input.
  /// - Returns: the exit status, or nil if it did not end within `timeout`.
  static func run(
    _ arguments: [String],
    host: String,
    timeout: Duration,
    error: FileDescriptorOutput
  ) async throws -> TerminationStatus? {
    try await withDeadline(timeout) {
      try await named(host) {
        try await Subprocess.run(
          configuration(arguments),
          input: .none,
          output: .discarded,
          error: error
        ).terminationStatus
      }
    }
  }

  /// Sends a request to a master and returns ssh's answer.
  static func ask(
    _ arguments: [String],
    host: String
  ) async throws -> (status: TerminationStatus?, text: String) {
    let answer = try await withDeadline(.seconds(10)) {
      try await named(host) {
        let result = try await Subprocess.run(
          configuration(arguments),
          input: .none,
          output: .discarded,
          error: .string(limit: 64 << 10)
        )
        return (result.terminationStatus, result.standardError)
      }
    }
    return answer ?? (nil, "the connection does not answer")
  }

  private static func configuration(_ arguments: [String]) -> Subprocess.Configuration {
    var options = PlatformOptions()
    options.createSession = true
    options.teardownSequence = [
      .gracefulShutDown(toProcessGroup: true, allowedDurationToNextStep: .seconds(1))
    ]
    return Subprocess.Configuration(
      executable: .name("ssh"),
      arguments: Arguments(arguments),
      environment: .inherit.updating(["SSH_ASKPASS_REQUIRE": "never"]),
      platformOptions: options
    )
  }

  private static func named<Value>(
    _ host: String,
    _ body: () async throws -> Value
  ) async throws -> Value {
    do {
      return try await body()
    } catch let error as SubprocessError {
      try Task.checkCancellation()
      throw Failure.cannotStart("ssh", error, host: host)
    }
  }
}

extension Failure {
  /// Explains why a command on this machine did not start.
  static func cannotStart(_ binary: String, _ error: SubprocessError, host: String) -> Failure {
    guard error.code == .executableNotFound else {
      return Failure(
        .internalError,
        host: host,
        "cannot run \(binary)",
        why: String(describing: error)
      )
    }
    return Failure(
      .unreachable,
      host: host,
      "\(binary) is not installed on this machine",
      remedy: "install OpenSSH's client (package openssh-client or openssh-clients)"
    )
  }
}

/// TCP ports of 127.0.0.1.
enum LoopbackPort {
  /// Returns a free port.
  static func free(host: String) throws -> Int {
    let descriptor = socket(AF_INET, SocketType.stream, 0)
    defer { close(descriptor) }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let result = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, size) == 0 && getsockname(descriptor, $0, &size) == 0
      }
    }
    guard descriptor >= 0, result else {
      throw Failure(
        .internalError,
        host: host,
        "no local port is free",
        why: String(describing: Errno(rawValue: errno))
      )
    }
    return Int(UInt16(bigEndian: address.sin_port))
  }
}
