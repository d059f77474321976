// SPDX-License-Identifier: Apache-2.0

import Platform
package import Values

/// The environment, network, clock, files and processes that this module uses; tests replace them.
package struct SystemAccess: Sendable {
  package var environment: [String: String]
  package var exchange: any Exchange
  package var timing: Timing
  /// Reads a file; nil if it does not exist.
  package var readFile: @Sendable (String) throws -> [UInt8]?
  /// Runs a `credential_process` or the AWS CLI, and returns its standard output.
  package var run: @Sendable ([String]) async throws -> [UInt8]

  package init(
    environment: [String: String],
    exchange: any Exchange,
    timing: Timing = .real
  ) {
    self.environment = environment
    self.exchange = exchange
    self.timing = timing
    readFile = { try BoundedFile.read($0) }
    run = { try await ProcessOutput.of($0, environment: environment) }
  }

  /// Returns a copy with another environment.
  func with(environment: [String: String]) -> Self {
    var other = self
    other.environment = environment
    return other
  }

  /// Returns the value of a variable that is set and not empty.
  func variable(_ name: String) -> String? {
    environment[name].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Returns whether a variable is `true` (case-insensitive), as the SDKs read it.
  func isOn(_ name: String) -> Bool { environment[name]?.lowercased() == "true" }
}

/// Reads small files: configuration and tokens.
enum BoundedFile {
  /// The maximum size in bytes.
  static let limit = 1 << 20

  /// Returns the content of a file, or nil if it does not exist.
  /// - Throws: `Failure` (`invalidInput`) if the file is unreadable or too long.
  static func read(_ path: String) throws -> [UInt8]? {
    guard let file = fopen(path, "re") else {
      if errno == ENOENT || errno == ENOTDIR { return nil }
      throw Failure(.invalidInput, "cannot read \(path)", why: String(cString: strerror(errno)))
    }
    defer { fclose(file) }
    var buffer = [UInt8](repeating: 0, count: limit + 1)
    let count = fread(&buffer, 1, buffer.count, file)
    guard ferror(file) == 0 else {
      throw Failure(.invalidInput, "cannot read \(path)", why: String(cString: strerror(errno)))
    }
    guard count <= limit else {
      throw Failure(.invalidInput, "\(path) is longer than \(limit) bytes")
    }
    return Array(buffer.prefix(count))
  }
}

/// Clocks, sleep and random numbers, which tests replace.
package struct Timing: Sendable {
  /// The wall clock.
  package var now: @Sendable () -> Timestamp
  /// Monotonic time since an arbitrary start.
  package var elapsed: @Sendable () -> Duration
  package var sleep: @Sendable (Duration) async throws -> Void
  /// Returns a random number from 0 up to the given one.
  package var random: @Sendable (Double) -> Double

  /// This machine's clocks.
  package static let real: Self = {
    let start = ContinuousClock.now
    return Self(
      now: { .now() },
      elapsed: { ContinuousClock.now - start },
      sleep: { try await Task.sleep(for: $0) },
      random: { $0 > 0 ? Double.random(in: 0..<$0) : 0 }
    )
  }()
}
