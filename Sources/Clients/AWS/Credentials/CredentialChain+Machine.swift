// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

extension CredentialChain {
  /// Asks the container agent for credentials (ECS, EKS Pod Identity).
  func container() async throws -> Outcome {
    guard var request = try containerRequest() else {
      return .absent("AWS_CONTAINER_CREDENTIALS_FULL_URI is not set")
    }
    request.headers = try containerToken().map { [HTTPRequest.Field("Authorization", $0)] } ?? []
    let origin = "the container agent at \(request.endpoint.host)"
    let start = system.timing.elapsed()
    let policy = RetryPolicy(attempts: 4, cap: .seconds(2), totalTimeout: .seconds(10))
    var attempt = 1
    while true {
      var why: String
      do {
        let reply = try await system.exchange.send(
          request,
          timeout: .seconds(5),
          limit: 64 << 10
        )
        if reply.status == 200 { return .found(try Self.decode(reply.body, origin: origin)) }
        why = "HTTP \(reply.status)"
        if reply.status < 500, reply.status != 429 { attempt = policy.attempts }
      } catch let error as ExchangeError {
        why = error.description
        if error.isFinal { attempt = policy.attempts }
      }
      guard
        let wait = policy.wait(
          after: attempt,
          since: start,
          asked: nil,
          timing: system.timing
        )
      else { throw Failure(.unreachable, "\(origin) returned no credentials", why: why) }
      try await system.timing.sleep(wait)
      attempt += 1
    }
  }

  private func containerRequest() throws -> HTTPRequest? {
    let path = system.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
    guard path?.hasPrefix("/") != false else {
      throw Failure(.invalidInput, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI is not a path")
    }
    guard
      let url = path.map({ "http://169.254.170.2\($0)" })
        ?? system.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
    else { return nil }
    let base = String(url.prefix { $0 != "?" })
    guard let endpoint = Endpoint(base), Self.mayHoldCredentials(endpoint) else {
      throw Failure(
        .invalidInput,
        "AWS_CONTAINER_CREDENTIALS_FULL_URI is neither an https URL nor the address of this machine"
          + " or a container agent"
      )
    }
    let query = URLComponents(string: url)?.queryItems ?? []
    return HTTPRequest(
      "GET",
      endpoint,
      path: base.hasSuffix("/") ? "/" : "",
      query: query.map { HTTPRequest.Field($0.name, $0.value ?? "") }
    )
  }

  private func containerToken() throws -> String? {
    var token = system.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")
    if let file = system.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE") {
      guard let bytes = try system.readFile(file) else {
        throw Failure(.invalidInput, "the container token file \(file) does not exist")
      }
      token = String(decoding: bytes, as: UTF8.self)
      while token?.last?.isNewline == true { token?.removeLast() }
    }
    guard token?.utf8.allSatisfy({ (0x20...0x7e).contains($0) }) ?? true else {
      throw Failure(
        .invalidInput,
        "the container authorization token has characters that no HTTP header allows"
      )
    }
    return token
  }

  /// Whether credentials may be fetched from `endpoint`: over HTTPS, or over plain HTTP from the
  /// local addresses that the AWS SDKs allow.
  private static func mayHoldCredentials(_ endpoint: Endpoint) -> Bool {
    if endpoint.scheme == "https" { return true }
    if IPAddress(endpoint.host)?.isLoopback == true { return true }
    return ["localhost", "[::1]", "169.254.170.2", "169.254.170.23", "[fd00:ec2::23]"]
      .contains(endpoint.host)
  }

  /// Asks instance metadata for the credentials of the instance's role.
  func instanceRole() async throws -> Outcome {
    if let reason = metadata.disabled { return .absent(reason) }
    let directory = "/latest/meta-data/iam/security-credentials/"
    do {
      guard let list = try await metadata.text(directory, multiline: true),
        let role = list.split(whereSeparator: \.isNewline).first
      else { return .absent("the instance has no role (instance profile)") }
      let origin = "the instance's role \(role)"
      let name = role.percentEncoded
      guard let bytes = try await metadata.bytes(directory + name) else {
        return .absent("the role \(role) no longer exists")
      }
      return .found(try Self.decode(bytes, origin: origin))
    } catch let failure as Failure where failure.kind == .unreachable {
      return .absent(failure.why ?? failure.what)
    } catch let failure as Failure where failure.kind == .preflight {
      // Another source may have credentials. If none has, the error lists all reasons.
      return .absent(failure.description.split(whereSeparator: \.isNewline).joined(separator: ";"))
    }
  }
}
