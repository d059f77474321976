// SPDX-License-Identifier: Apache-2.0

import AWS
package import Components
import EKSDiagnosis
import Essentials
import Facts
package import Spec
package import Values

/// Authenticates the operator to an EKS cluster, with tokens for the available AWS credentials.
package struct EKSCredentials: Sendable {
  let membership: EKSMembership
  /// `https://….eks.amazonaws.com`.
  package var endpoint: String { membership.endpoint }
  private let tokens: TokenCache

  /// - Parameters:
  ///   - membership: the cluster.
  ///   - spec: the settings for AWS.
  package init(_ membership: EKSMembership, spec: EKSSpec) {
    let cluster = membership.cluster
    let region = membership.region
    self.init(
      membership,
      token: {
        try await spec.withAWS(region: region) { try await $0.token(cluster: cluster).token }
      },
      caller: { try await spec.withAWS(region: region) { try await $0.caller() } }
    )
  }

  /// - Parameters:
  ///   - membership: the cluster.
  ///   - token: creates a token.
  ///   - caller: asks AWS for the operator's identity.
  package init(
    _ membership: EKSMembership,
    token: @escaping @Sendable () async throws -> Sensitive,
    caller: @escaping @Sendable () async throws -> CallerARN
  ) {
    self.membership = membership
    tokens = TokenCache(make: token, ask: caller)
  }

  /// Returns a valid token.
  /// - Throws: `Failure` if there are no AWS credentials, or AWS rejects them.
  package func token() async throws -> Sensitive { try await tokens.token() }

  /// Returns true at the first call only, so that a rejection is reported once.
  func isFirstReport() async -> Bool { await tokens.isFirstReport() }

  /// Runs `body`; if the cluster rejects the operator, adds the AWS identity and a remedy to the error.
  /// - Throws: the errors of `body`.
  func explaining<Result: Sendable>(_ body: () async throws -> Result) async throws -> Result {
    do {
      let result = try await body()
      await tokens.wasAccepted()
      return result
    } catch let failure as Failure where failure.kind.isAccessDenied {
      await tokens.wasRejected()
      throw await explained(failure)
    }
  }

  private func explained(_ failure: Failure) async -> Failure {
    var why = failure.what + (failure.why.map { ": \($0)" } ?? "")
    let mapping = AccessMapping(
      cluster: membership.cluster,
      region: membership.region,
      part: .administrator
    )
    let isKnown = failure.kind == .forbidden
    let (identity, remedy): (String, String)
    switch await tokens.caller() {
    case .success(let caller):
      identity = caller.description
      remedy =
        isKnown
        ? "grant permission with an RBAC role for one of its groups, or with an access policy:\n"
          + mapping.policyCommand(caller.roleARN ?? identity, partition: caller.partition)
        : mapping.text(for: caller)
    case .failure(let error):
      identity = "your AWS identity"
      why += "\nSTS did not name this identity: \(error.what)"
      remedy =
        "run `aws sts get-caller-identity` to see your identity, and "
        + (isKnown
          ? "grant it permission with an RBAC role or an access policy"
          : "add it to the ConfigMap aws-auth, or create an access entry")
    }
    let what =
      isKnown
      ? "the cluster \(membership.cluster) denies this request to \(identity)"
      : "the cluster \(membership.cluster) does not know \(identity)"
    return Failure(failure.kind, what, why: why, remedy: remedy)
  }
}

/// Keeps the current token and the operator's identity, and records rejections.
private actor TokenCache {
  private let make: @Sendable () async throws -> Sensitive
  private let ask: @Sendable () async throws -> CallerARN
  private var latest: (token: Sensitive, since: Duration)?
  private var known: Result<CallerARN, Failure>?
  private var isRejected: Bool = false
  private var isReported = false

  /// API servers accept a token for 15 minutes.
  private static let lifetime = Duration.seconds(600)
  /// API servers cache the rejection of a token for a while, so another attempt needs a new one.
  private static let lifetimeAfterRejection = Duration.seconds(2)

  init(
    make: @escaping @Sendable () async throws -> Sensitive,
    ask: @escaping @Sendable () async throws -> CallerARN
  ) {
    self.make = make
    self.ask = ask
  }

  func token() async throws -> Sensitive {
    let now = Time.now
    let lifetime = isRejected ? Self.lifetimeAfterRejection : Self.lifetime
    if let latest, now - latest.since < lifetime { return latest.token }
    let token = try await make()
    latest = (token, now)
    return token
  }

  func caller() async -> Result<CallerARN, Failure> {
    if let known { return known }
    let answer: Result<CallerARN, Failure>
    do {
      answer = .success(try await ask())
    } catch let failure as Failure {
      answer = .failure(failure)
    } catch {
      answer = .failure(Failure(.step, String(describing: error)))
    }
    known = answer
    return answer
  }

  func wasRejected() { isRejected = true }

  func wasAccepted() { isRejected = false }

  func isFirstReport() -> Bool {
    defer { isReported = true }
    return !isReported
  }
}

extension EKSSpec {
  /// Runs `body` with the AWS settings of the spec and the environment.
  /// - Throws: the errors of `body`; `Failure` (`invalidInput`) for an invalid environment or shared
  ///   file.
  func withAWS<Result: Sendable>(
    region: String?,
    _ body: (AWSContext) async throws -> Result
  ) async throws -> Result {
    var environment = ProcessInfo.processInfo.environment
    let urls = [
      ("AWS_ENDPOINT_URL_EKS", endpoints.eks), ("AWS_ENDPOINT_URL_EC2", endpoints.ec2),
      ("AWS_ENDPOINT_URL_STS", endpoints.sts),
    ]
    for case (let name, let url?) in urls {
      environment[name] = url
      // If true, this variable would disable the spec's endpoints along with those of AWS profiles.
      environment["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"] = "false"
    }
    var options = AWSContext.Options(region: self.region ?? region)
    options.metadata.allowsVersion1 = instanceMetadata == .any
    // A short timeout is enough: if this machine is an instance, its metadata service started long
    // ago.
    options.metadata.totalTimeout = .seconds(2)
    return try await AWSContext.with(options, environment: environment, body)
  }
}
