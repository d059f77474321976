// SPDX-License-Identifier: Apache-2.0

import Engine
import Values

/// The result of a check of the running cluster.
package struct Check: Sendable, Equatable, Codable {
  /// The area: `api`, `etcd`, `node`, `certificate`, `secrets`, `pod`, `service`, `isolation`,
  /// `policy`, `handler`, `metrics`, `storage`, `dns`, `scheduler`, `ingress`, `copy`.
  package var area: String
  /// The subject of the check: a host, a certificate, a pair of hosts.
  package var subject: String
  package var passed: Bool
  /// What was found, or why the check failed.
  package var detail: String
  /// The nodes involved in the check.
  package var nodes: [String] = []
  /// Whether the check failed only because a protection has no effect, which `status` finds itself.
  package var isUnsafe: Bool = false

  package var isBroken: Bool { !passed && !isUnsafe }

  private enum CodingKeys: CodingKey { case area, subject, passed, detail }

  package init(area: String, subject: String, passed: Bool, detail: String) {
    self.area = area
    self.subject = subject
    self.passed = passed
    self.detail = detail
  }

  func involving(_ names: String?...) -> Self {
    var check: Self = self
    check.nodes = (nodes + names.compactMap(\.self)).distinct
    return check
  }

  /// Returns a pod's or kubelet's message as one line, truncated to a readable length.
  ///
  /// It keeps both ends, because error messages put the subject first and the cause last.
  static func brief(_ message: some StringProtocol) -> String {
    let line = String(message).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    return TerminalText.escape(line.count <= 240 ? line : "\(line.prefix(80))…\(line.suffix(159))")
  }

  /// Runs `body`, which returns what it found, or throws why the check failed.
  ///
  /// With `retries`, it retries `body` after transient errors.
  static func run(
    _ area: String,
    _ subject: String,
    retries: RetryWindow? = nil,
    _ body: () async throws -> String
  ) async throws -> Check {
    do {
      let seen = if let retries { try await retries.check(body) } else { try await body() }
      return Check(area: area, subject: subject, passed: true, detail: seen)
    } catch let failed as CheckFailure {
      return Check(area: area, subject: subject, passed: false, detail: failed.reason)
    } catch let pull as PullFailure {
      return Check(area: area, subject: subject, passed: false, detail: pull.description)
    } catch let failure as Failure {
      let why = failure.why.map { "\(failure.what): \($0)" } ?? failure.what
      return Check(area: area, subject: subject, passed: false, detail: why)
    }
  }
}

extension [Check] {
  /// The node that most failed checks involve, and their number; nil if no node stands out.
  package var commonNode: (name: String, count: Int)? {
    let failed: [Check] = filter { !$0.passed }
    let counts: [String: Int] = Dictionary(
      failed.flatMap(\.nodes).map { ($0, 1) },
      uniquingKeysWith: +
    )
    guard let most = counts.values.max(), most * 2 > failed.count else { return nil }
    let names: [String] = counts.filter { $0.value == most }.map(\.key)
    return names.count == 1 ? (names[0], most) : nil
  }
}

/// The reason why a check failed.
struct CheckFailure: Error {
  let reason: String
  /// Whether a cluster that has just started may recover from it.
  let isTransient: Bool

  init(_ reason: String, isTransient: Bool = false) {
    self.reason = reason
    self.isTransient = isTransient
  }

  static let noPods = CheckFailure("not tried: no worker runs pods")
}
