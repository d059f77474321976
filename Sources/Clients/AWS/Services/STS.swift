// SPDX-License-Identifier: Apache-2.0

package import Values

/// A client for STS: the caller's identity and roles.
package struct STS: Sendable {
  let client: ServiceClient

  /// Returns the ARN of the credentials' identity.
  ///
  /// - Throws: `ServiceError`, `Failure`.
  package func callerIdentity() async throws -> String {
    let answer = try await client.query("GetCallerIdentity", [])
    return try answer.element("GetCallerIdentityResult").text(of: "Arn")
  }

  /// The parameters to assume a role.
  package struct Role: Sendable, Equatable {
    package var arn: String
    package var sessionName: String
    package var externalID: String?
    /// In seconds; AWS's default is 3600.
    package var duration: Int?
  }

  /// Assumes a role and returns its credentials, with `origin` as their source.
  /// - Throws: `ServiceError`, `Failure`.
  package func assume(_ role: Role, origin: String) async throws -> Credentials {
    let external = role.externalID.map { [HTTPRequest.Field("ExternalId", $0)] } ?? []
    let answer = try await client.query("AssumeRole", parameters(role) + external)
    return try Credentials(try answer.element("AssumeRoleResult"), origin: origin)
  }

  /// Assumes a role with an OpenID Connect token; the request has no signature.
  /// - Throws: `ServiceError`, `Failure`.
  package func assume(
    _ role: Role,
    webIdentity token: Sensitive,
    origin: String
  ) async throws -> Credentials {
    let answer = try await client.query(
      "AssumeRoleWithWebIdentity",
      parameters(role) + [.init("WebIdentityToken", token.revealText())]
    )
    return try Credentials(
      try answer.element("AssumeRoleWithWebIdentityResult"),
      origin: origin
    )
  }

  private func parameters(_ role: Role) -> [HTTPRequest.Field] {
    [.init("RoleArn", role.arn), .init("RoleSessionName", role.sessionName)]
      + (role.duration.map { [.init("DurationSeconds", String($0))] } ?? [])
  }
}

extension Credentials {
  /// Reads the result of an action that assumes a role.
  fileprivate init(_ result: XMLElement, origin: String) throws {
    let keys = try result.element("Credentials")
    guard let expiration = Timestamp(rfc3339: try keys.text(of: "Expiration")) else {
      throw Failure(.step, "STS returned credentials with an invalid expiration")
    }
    self.init(
      accessKeyID: try keys.text(of: "AccessKeyId"),
      secretAccessKey: Sensitive(try keys.text(of: "SecretAccessKey")),
      sessionToken: Sensitive(try keys.text(of: "SessionToken")),
      expiration: expiration,
      origin: origin
    )
  }
}
