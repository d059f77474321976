// SPDX-License-Identifier: Apache-2.0

import Facts
package import Values

extension AWSContext {
  /// Asks STS for the identity of our credentials, which needs no permission.
  ///
  /// It makes one short attempt, because callers only add the identity to other output.
  ///
  /// - Throws: `ServiceError`, `Failure`.
  package func caller() async throws -> CallerARN {
    let client = try ServiceClient(
      .sts,
      in: try await region().value,
      credentials: credentials,
      system: system,
      retry: RetryPolicy(attempts: 1, timeout: .seconds(3))
    )
    let arn = try await STS(client: client).callerIdentity()
    guard let caller = CallerARN(arn) else {
      throw Failure(.step, "STS returned an invalid ARN")
    }
    return caller
  }

  /// Adds the caller's identity to an error about missing permissions, if STS returns it.
  package func named(_ error: ServiceError) async -> ServiceError {
    guard error.reason == .accessDenied, error.caller == nil, error.credentials != nil else {
      return error
    }
    var error = error
    // The original error matters more than an STS error.
    error.caller = try? await caller()
    return error
  }
}

extension AWSContext {
  /// Returns our AWS identity and, on an instance, its profile and role.
  ///
  /// A value that cannot be determined does not throw; its `Finding` gives the reason.
  ///
  /// - Throws: `CancellationError`.
  package func identity() async throws -> [ClusterDiscovery.Finding] {
    try await callerFindings() + instanceFindings()
  }

  private func callerFindings() async throws -> [ClusterDiscovery.Finding] {
    let api = "sts:GetCallerIdentity"
    do {
      let caller = try await caller()
      let source = "\(api), for the credentials from \(try await credentials.current().origin)"
      return [
        .init(name: "caller", value: caller.description, source: source),
        .init(name: "account", value: caller.account, source: source),
      ]
    } catch {
      let problem = try Self.problem(error)
      return [.init(name: "caller", problem: problem, source: api)]
    }
  }

  private func instanceFindings() async throws -> [ClusterDiscovery.Finding] {
    guard metadata.disabled == nil else { return [] }
    let info = (name: "instanceProfile", source: "instance metadata (iam/info)")
    let list = (name: "instanceRole", source: "instance metadata (iam/security-credentials)")
    do {
      let profile = try await metadata.profile()
      guard let code = profile.code else {
        return [
          .init(
            name: info.name,
            problem: "the instance has no instance profile",
            source: info.source
          )
        ]
      }
      let arn = profile.arn.flatMap { CallerARN($0) }
      var findings = [
        ClusterDiscovery.Finding(
          name: info.name,
          value: arn?.description,
          problem: arn == nil ? "the metadata has no valid ARN" : nil,
          source: info.source
        )
      ]
      if code != "Success" {
        let problem =
          "the profile has no credentials: \(TerminalText.escape(String(code.prefix(100))))"
        findings.append(.init(name: list.name, problem: problem, source: list.source))
      } else {
        let problem = profile.role == nil ? "the profile has no role" : nil
        findings.append(
          .init(name: list.name, value: profile.role, problem: problem, source: list.source)
        )
      }
      return findings
    } catch let failure as Failure where failure.kind == .unreachable {
      // This machine is not an instance.
      return []
    } catch {
      return [.init(name: info.name, problem: try Self.problem(error), source: info.source)]
    }
  }

  /// Returns the reason on one line.
  private static func problem(_ error: any Error) throws -> String {
    if error is CancellationError { throw error }
    let text =
      switch error {
      case let error as ServiceError: "\(error.code): \(error.message)"
      case let failure as Failure:
        [failure.what, failure.why].compactMap(\.self).joined(separator: ": ")
      default: String(describing: error)
      }
    return text.split(whereSeparator: \.isNewline).joined(separator: "; ")
  }
}
