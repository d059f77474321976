// SPDX-License-Identifier: Apache-2.0

package import Values

/// The keys that sign requests, and their source.
package struct Credentials: Sendable, Equatable {
  package let accessKeyID: String
  package let secretAccessKey: Sensitive
  package var sessionToken: Sensitive?
  /// Nil for credentials that do not expire.
  package var expiration: Timestamp?
  /// The source for messages, such as "the environment (AWS_ACCESS_KEY_ID)".
  package let origin: String
}

/// Caches credentials, and gets new ones shortly before they expire.
package actor CredentialProvider {
  private let fetch: @Sendable () async throws -> Credentials
  private let timing: Timing
  private var held: Credentials?
  private var fetching: Task<Credentials, any Error>?

  /// How many seconds before expiration to refresh; AWS offers the next credentials earlier than
  /// that.
  private static let margin: Int64 = 300

  package init(timing: Timing, fetch: @escaping @Sendable () async throws -> Credentials) {
    self.timing = timing
    self.fetch = fetch
  }

  /// Always returns the same credentials.
  package init(fixed credentials: Credentials) {
    self.init(timing: .real) { credentials }
  }

  /// Returns valid credentials.
  ///
  /// If new ones are not available, the old ones stay in use until they expire.
  package func current() async throws -> Credentials {
    if let held, !expires(held, within: Self.margin) { return held }
    do {
      let task = fetching ?? Task { try await fetch() }
      fetching = task
      defer { fetching = nil }
      let fresh = try await task.value
      held = fresh
      return fresh
    } catch {
      if let held, !expires(held, within: 0) { return held }
      throw error
    }
  }

  /// Drops the cached credentials, after a service reported that they have expired.
  package func forget() { held = nil }

  private func expires(_ credentials: Credentials, within seconds: Int64) -> Bool {
    guard let expiration = credentials.expiration else { return false }
    return expiration <= timing.now().advanced(bySeconds: seconds)
  }
}
