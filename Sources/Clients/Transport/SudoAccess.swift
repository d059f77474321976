// SPDX-License-Identifier: Apache-2.0

import Values

/// The sudo password of a host, if needed, for all sessions of a connection.
actor SudoAccess {
  private let host: String
  private let askPassword: @Sendable (String) async throws -> Sensitive?
  private var given: Task<Sensitive, any Error>?
  private var refusal: Failure?

  init(host: String, askPassword: @escaping @Sendable (String) async throws -> Sensitive?) {
    self.host = host
    self.askPassword = askPassword
  }

  /// Returns the password, or nil if sudo has not asked for one.
  /// - Throws: the failure of a wrong password, because another attempt could lock the account.
  func password() async throws -> Sensitive? {
    if let refusal { throw refusal }
    return try await given?.value
  }

  /// Asks the operator for the password, once for all sessions.
  func ask() async throws -> Sensitive {
    if let given { return try await given.value }
    let question = Task { [host, askPassword] in
      guard let password = try await askPassword(host) else {
        throw Failure(
          .unreachable,
          host: host,
          "sudo asks for a password, but none was given",
          remedy: "enter it, or allow sudo without a password: NAME ALL=(root) NOPASSWD: ALL"
        )
      }
      guard !password.reveal().contains(where: { $0 == 10 || $0 == 0 }) else {
        throw Failure(
          .invalidInput,
          host: host,
          "the sudo password contains a line break or a NUL character"
        )
      }
      return password
    }
    given = question
    do {
      return try await question.value
    } catch {
      given = nil
      throw error
    }
  }

  func refuse(_ failure: Failure) {
    refusal = failure
  }
}
