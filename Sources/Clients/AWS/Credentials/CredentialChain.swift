// SPDX-License-Identifier: Apache-2.0

import Values

/// Looks for credentials in the same places and order as botocore, the library of the AWS CLI.
///
/// Source: botocore 1.43.11, credentials.py, `create_credential_resolver`.
package struct CredentialChain: Sendable {
  let system: SystemAccess
  let configuration: SharedConfiguration
  let metadata: InstanceMetadata
  /// The region of the STS that assumes roles.
  let region: @Sendable () async throws -> Region

  /// The result of one credential source.
  enum Outcome: Sendable {
    case found(Credentials)
    /// No credentials, with the reason. A source with wrong settings throws instead.
    case absent(String)
  }

  /// Returns the first credentials that the chain finds.
  /// - Throws: `Failure` (`preflight`) that lists all sources; `Failure` for a source with wrong
  ///   settings.
  package func credentials(onlyOfInstance: Bool = false) async throws -> Credentials {
    try configuration.requireProfile()
    let isIgnored = configuration.choice == .option
    let places: [(String, () async throws -> Outcome)] = [
      ("environment", { isIgnored ? .absent("ignored with --profile") : try environment() }),
      ("shared files", { try await profile() }),
      ("container", { try await container() }),
      ("instance role", { try await instanceRole() }),
    ]
    var reasons: [String] = []
    for (name, place) in places.suffix(onlyOfInstance ? 1 : places.count) {
      switch try await place() {
      case .found(let credentials): return credentials
      case .absent(let reason): reasons.append("\(name): \(reason)")
      }
    }
    throw Failure(
      .preflight,
      "there are no AWS credentials",
      why: reasons.joined(separator: "\n"),
      remedy: "attach a role to the instance, or set AWS_PROFILE or AWS_ACCESS_KEY_ID"
    )
  }

  func environment() throws -> Outcome {
    let names = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
    guard let id = system.variable(names.0) else { return .absent("\(names.0) is not set") }
    guard let secret = system.variable(names.1) else {
      throw Failure(.invalidInput, "\(names.0) is set, but \(names.1) is not")
    }
    let credentials = try Credentials(
      checking: id,
      secret: secret,
      token: system.variable("AWS_SECURITY_TOKEN")
        ?? system.variable("AWS_SESSION_TOKEN"),
      expiration: system.variable("AWS_CREDENTIAL_EXPIRATION"),
      origin: "the environment (\(names.0))"
    )
    return .found(try unexpired(credentials))
  }

  private func profile() async throws -> Outcome {
    let name = configuration.profile
    do {
      if let found = try await credentials(ofProfile: name) ?? olderFiles() { return .found(found) }
    } catch let signIn as SignInRequired {
      let words = SignInRequired.export(name, region: try await region())
      do {
        return .found(try await output(of: words, origin: "the profile \(name) (AWS CLI)"))
      } catch let failure as Failure {
        throw signIn.failure(failure)
      }
    }
    let places = configuration.paths.joined(separator: " or ")
    return .absent("the profile \(name) has no credentials in \(places)")
  }

  /// Reads the files of the EC2 API tools and of boto 2.
  private func olderFiles() throws -> Credentials? {
    let path = system.path(in: "AWS_CREDENTIAL_FILE", or: "")
    if let bytes = try system.readFile(path),
      let keys = try INIFile(Array("[keys]\n".utf8) + bytes, file: path).sections.first?.values,
      let id = keys["awsaccesskeyid"]
    {
      return try Credentials(checking: id, secret: keys["awssecretkey"] ?? "", origin: path)
    }
    for path in ["/etc/boto.cfg", "~/.boto"].map({ system.path(in: "BOTO_CONFIG", or: $0) }) {
      // Ignore parse errors: other programs own these files, and a damaged one must not stop the
      // search before it reaches the instance role.
      let keys = try? system.sections(of: path).first { $0.name == "Credentials" }?.values
      if let found = try Self.keys(in: keys, origin: path) { return found }
    }
    return nil
  }

  /// Runs a command that prints credentials in the format of `credential_process`.
  func output(of words: [String], origin: String) async throws -> Credentials {
    let bytes = try await system.run(words)
    guard JSONValue.parse(bytes)?["Version"]?.integer == 1 else {
      throw Failure(.artifact, "the output of \(origin) is not JSON with Version 1")
    }
    return try unexpired(try Self.decode(bytes, origin: origin, tokenKey: "SessionToken"))
  }

  /// Rejects expired credentials, because a cluster would reject their token without giving a
  /// reason.
  private func unexpired(_ credentials: Credentials) throws -> Credentials {
    guard let end = credentials.expiration, end <= system.timing.now() else {
      return credentials
    }
    throw Failure(
      .preflight,
      "the AWS credentials from \(credentials.origin) expired at \(end)",
      remedy: "get new ones, or correct this machine's clock"
    )
  }

  /// Decodes the JSON of container agents, instance metadata and credential processes.
  static func decode(
    _ bytes: [UInt8],
    origin: String,
    tokenKey: String = "Token"
  ) throws -> Credentials {
    guard let object = JSONValue.parse(bytes), let id = object["AccessKeyId"]?.string,
      let secret = object["SecretAccessKey"]?.string
    else {
      throw Failure(.step, "\(origin) returned no credentials")
    }
    return try Credentials(
      checking: id,
      secret: secret,
      token: object[tokenKey]?.string,
      expiration: object["Expiration"]?.string,
      origin: origin
    )
  }
}

extension Credentials {
  /// Rejects keys that would break an HTTP header; an empty token counts as none.
  init(
    checking id: String,
    secret: String,
    token: String? = nil,
    expiration: String? = nil,
    origin: String
  ) throws {
    guard !id.isEmpty, !secret.isEmpty,
      (id + secret + (token ?? "")).utf8.allSatisfy({ (0x21...0x7e).contains($0) })
    else {
      throw Failure(
        .invalidInput,
        "the keys from \(origin) are empty, or have white space or other invalid characters",
        remedy: "copy them again"
      )
    }
    let end = expiration.flatMap { Timestamp(rfc3339: $0) }
    guard expiration == nil || end != nil else {
      throw Failure(.step, "the credentials from \(origin) have an invalid expiration")
    }
    self.init(
      accessKeyID: id,
      secretAccessKey: Sensitive(secret),
      sessionToken: token.flatMap { $0.isEmpty ? nil : Sensitive($0) },
      expiration: end,
      origin: origin
    )
  }
}
