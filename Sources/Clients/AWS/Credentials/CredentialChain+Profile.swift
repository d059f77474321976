// SPDX-License-Identifier: Apache-2.0

import Values

extension CredentialChain {
  /// Returns the credentials of a profile, or nil if it has none.
  ///
  /// `through` lists the profiles whose `source_profile` led here.
  ///
  /// - Throws: `SignInRequired` if only the AWS CLI can get them; `Failure`, `ServiceError`.
  func credentials(ofProfile name: String, through: [String] = []) async throws -> Credentials? {
    let keys = configuration.profiles[name] ?? [:]
    let origin = "the profile \(name)"
    // The access keys of a source profile take precedence over its role, so a profile can be its
    // own source.
    if let arn = keys["role_arn"], keys["web_identity_token_file"] == nil,
      through.isEmpty || !Self.hasKeys(keys)
    {
      return try await role(arn, keys, profile: name, chain: through + [name])
    }
    let variables = through.isEmpty && configuration.choice != .option
    if let found = try await webIdentity(keys, variables ? system.environment : [:]) {
      return found
    }
    if keys["sso_account_id"] != nil || keys["sso_role_name"] != nil {
      throw SignInRequired(method: .identityCenter, profile: name)
    }
    if let found = try Self.keys(in: configuration.inCredentialsFile[name], origin: origin) {
      return found
    }
    if keys["login_session"] != nil { throw SignInRequired(method: .console, profile: name) }
    if let command = keys["credential_process"] {
      guard let words = CommandLineWords.split(command), !words.isEmpty else {
        throw Failure(
          .invalidInput,
          "the credential_process of \(origin) is empty or has an unclosed quote"
        )
      }
      return try await output(of: words, origin: "\(origin) (credential_process)")
    }
    return try Self.keys(in: configuration.inConfigFile[name], origin: origin)
  }

  private static func hasKeys(_ keys: [String: String]) -> Bool {
    keys["aws_access_key_id"] != nil || keys["aws_secret_access_key"] != nil
  }

  /// Returns the access key in a section of one file.
  static func keys(in section: [String: String]?, origin: String) throws -> Credentials? {
    guard let section, let id = section["aws_access_key_id"] else { return nil }
    guard let secret = section["aws_secret_access_key"] else {
      throw Failure(.invalidInput, "\(origin) has aws_access_key_id, but no aws_secret_access_key")
    }
    let token = section["aws_security_token"] ?? section["aws_session_token"]
    return try Credentials(checking: id, secret: secret, token: token, origin: origin)
  }

  /// Assumes a role with a web identity token file; environment variables override profile
  /// settings.
  private func webIdentity(
    _ keys: [String: String],
    _ variables: [String: String]
  ) async throws -> Credentials? {
    guard let file = variables["AWS_WEB_IDENTITY_TOKEN_FILE"] ?? keys["web_identity_token_file"],
      !file.isEmpty
    else { return nil }
    guard let arn = variables["AWS_ROLE_ARN"] ?? keys["role_arn"], !arn.isEmpty else {
      throw Failure(
        .invalidInput,
        "the web identity token file \(file) has no role",
        remedy: "set AWS_ROLE_ARN, or role_arn in the profile"
      )
    }
    guard let bytes = try system.readFile(file) else {
      throw Failure(.invalidInput, "the web identity token file \(file) does not exist")
    }
    let token = String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }
    guard !token.isEmpty else {
      throw Failure(.invalidInput, "the web identity token file \(file) is empty")
    }
    let name = variables["AWS_ROLE_SESSION_NAME"] ?? keys["role_session_name"]
    return try await sts(nil).assume(
      STS.Role(arn: arn, sessionName: name ?? defaultSessionName),
      webIdentity: Sensitive(token),
      origin: "web identity (\(file)) as \(arn)"
    )
  }

  /// Assumes the role of a profile; `chain` lists the profiles visited so far, ending with this
  /// one.
  private func role(
    _ arn: String,
    _ keys: [String: String],
    profile name: String,
    chain: [String]
  ) async throws -> Credentials {
    if keys["mfa_serial"] != nil { throw SignInRequired(method: .oneTimeCode, profile: name) }
    let source =
      switch (keys["source_profile"], keys["credential_source"]) {
      case (let profile?, nil): try await credentials(ofSource: profile, of: name, chain: chain)
      case (nil, let kind?): try await credentials(ofKind: kind, profile: name)
      default:
        throw Failure(
          .invalidInput,
          "the profile \(name) has role_arn, and needs either source_profile or credential_source"
        )
      }
    let role = STS.Role(
      arn: arn,
      sessionName: keys["role_session_name"] ?? defaultSessionName,
      externalID: keys["external_id"],
      duration: keys["duration_seconds"].flatMap { Int($0) }
    )
    let origin = "the profile \(name) (role \(arn), from \(source.origin))"
    return try await sts(source).assume(role, origin: origin)
  }

  private func credentials(
    ofSource source: String,
    of name: String,
    chain: [String]
  ) async throws -> Credentials {
    guard let keys = configuration.profiles[source] else {
      throw Failure(
        .invalidInput,
        "the profile \(name) has source_profile = \(source), which does not exist"
      )
    }
    guard !chain.contains(source) || source == name && Self.hasKeys(keys) else {
      throw Failure(
        .invalidInput,
        "the source_profile settings form a loop",
        why: (chain + [source]).joined(separator: " -> "),
        remedy: "set keys or credential_source in one of them"
      )
    }
    guard let found = try await credentials(ofProfile: source, through: chain) else {
      throw Failure(.invalidInput, "the source_profile \(source) has no credentials")
    }
    return found
  }

  private func credentials(ofKind kind: String, profile name: String) async throws -> Credentials {
    let outcome =
      switch kind {
      case "Environment": try environment()
      case "EcsContainer": try await container()
      case "Ec2InstanceMetadata": try await instanceRole()
      default:
        throw Failure(
          .invalidInput,
          "the profile \(name) has an unknown credential_source",
          remedy: "use Environment, EcsContainer or Ec2InstanceMetadata"
        )
      }
    switch outcome {
    case .found(let credentials): return credentials
    case .absent(let reason):
      throw Failure(
        .preflight,
        "the credential_source of the profile \(name) has no credentials",
        why: reason
      )
    }
  }

  private func sts(_ credentials: Credentials?) async throws -> STS {
    STS(
      client: try ServiceClient(
        .sts,
        in: try await region(),
        credentials: credentials.map { CredentialProvider(fixed: $0) },
        system: system
      )
    )
  }

  /// The name of role sessions, which CloudTrail shows.
  private var defaultSessionName: String { "kubewright-\(system.timing.now().seconds)" }
}
