// SPDX-License-Identifier: Apache-2.0

import Platform
import Subprocess
import Values

/// Fetches a host's SSH key without logging in, for when `ssh.hostKey` is a fingerprint or
/// `accept-new` instead of the key itself.
struct HostKeyScan: Sendable {
  let arguments: SSHArguments
  let directory: PrivateDirectory
  let host: String

  /// The host key algorithms to try, because a fingerprint may belong to any of the host's keys.
  private static let algorithms: [String] = [
    "ssh-ed25519", "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521",
    "rsa-sha2-512,rsa-sha2-256,ssh-rsa",
  ]

  /// Returns the key that `rule` accepts, as `ssh-ed25519 AAAA…`.
  /// - Throws: `Failure` (`unreachable`) if the host does not answer, or has no such key.
  func key(for rule: HostKeyRule) async throws -> String {
    func accepts(_ key: String) -> Bool {
      rule == .firstUse || HostKeyRule.fingerprint(ofKey: key) == rule.description
    }
    let (preferred, first): (String?, SSHDiagnosis) = try await scan(nil)
    if let preferred, accepts(preferred) { return preferred }
    for algorithms in Self.algorithms {
      if let key = try await scan(algorithms).key, accepts(key) { return key }
    }
    throw first.otherThanPinned
  }

  /// The key is nil if the host has none for these `algorithms`.
  private func scan(_ algorithms: String?) async throws -> (key: String?, SSHDiagnosis) {
    var attempt: Int = 1
    while true {
      try directory.write("", to: arguments.knownHostsFile)
      let (status, diagnosis) = try await SSHConnection.start(
        arguments.scan(algorithms: algorithms),
        arguments,
        directory,
        host: host
      )
      let line: String = String(
        SSHConnection.readLog(arguments.knownHostsFile).prefix { $0 != "\n" }
      )
      if case .key(let key)? = HostKeyRule(String(line.drop { $0 != " " })) {
        return (key, diagnosis)
      }
      guard algorithms == nil else { return (nil, diagnosis) }
      try await diagnosis.waitForRetry(after: status, attempt: attempt)
      attempt += 1
    }
  }
}

extension SSHDiagnosis {
  /// How many times to retry if sshd has too many concurrent logins.
  private static let retries: Int = 5

  /// - Throws: the reason for a failed attempt, unless another attempt can succeed.
  func waitForRetry(after status: TerminationStatus?, attempt: Int) async throws {
    guard status != nil else { throw timedOut }
    guard isDropped, attempt <= Self.retries else { throw failure }
    try await Task.sleep(for: .milliseconds(Int.random(in: 100...500) * attempt))
  }
}
