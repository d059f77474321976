// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Signs requests to one service in one region, sends them, and retries if that may help.
package struct ServiceClient: Sendable {
  package let service: Service
  package let region: Region
  let endpoint: Endpoint
  /// Nil for requests that need no signature.
  let credentials: CredentialProvider?
  let system: SystemAccess
  let retry: RetryPolicy

  /// - Parameters:
  ///   - service: the service.
  ///   - region: the region.
  ///   - credentials: sign the requests; nil for AssumeRoleWithWebIdentity, which needs no
  ///     signature.
  ///   - system: the network, the clock and the environment.
  ///   - retry: when to try again.
  /// - Throws: `Failure` (`invalidInput`) if the environment's endpoint is not a URL.
  package init(
    _ service: Service,
    in region: Region,
    credentials: CredentialProvider?,
    system: SystemAccess,
    retry: RetryPolicy = RetryPolicy()
  ) throws {
    guard let endpoint = service.endpoint(in: region, environment: system.environment) else {
      throw Failure(
        .invalidInput,
        "\(service.endpointVariable) or AWS_ENDPOINT_URL (or the profile's endpoint_url) is not a URL",
        remedy: "set it to https://HOST[:PORT], or unset it"
      )
    }
    self.service = service
    self.region = region
    self.endpoint = endpoint
    self.credentials = credentials
    self.system = system
    self.retry = retry
  }

  /// Sends a request until a 2xx response arrives, and returns it.
  ///
  /// - Throws: `ServiceError` if the service refuses; `Failure` without a response or credentials.
  func send(_ operation: String, _ request: HTTPRequest) async throws -> HTTPResponse {
    let start = system.timing.elapsed()
    var attempt = 1
    var renewed = false
    var lookups = 0
    while true {
      let signer = try await credentials?.current()
      let problem: any Error
      var asked: Duration?
      do {
        let reply = try await once(request, signer)
        if (200..<300).contains(reply.status) { return reply }
        let error = ServiceError(
          reply,
          service: service,
          operation: operation,
          region: region,
          credentials: signer?.origin,
          now: system.timing.now()
        )
        // The credentials may have expired since they were cached, or their file may have new ones.
        if error.reason == .expiredCredentials, !renewed, credentials != nil {
          renewed = true
          await credentials?.forget()
          continue
        }
        guard error.isRetryable else { throw error }
        asked = reply.header("Retry-After").flatMap { Int($0) }.map { .seconds($0) }
        problem = error
      } catch let error as ExchangeError {
        problem = unreachable(operation, error)
        if error.isFinal { throw problem }
        if case .unresolved(_, isDefinite: true) = error {
          lookups += 1
          if lookups == RetryPolicy.lookups { throw problem }
        }
      }
      guard
        let wait = retry.wait(
          after: attempt,
          since: start,
          asked: asked,
          timing: system.timing
        )
      else { throw problem }
      try await system.timing.sleep(wait)
      attempt += 1
    }
  }

  private func once(_ request: HTTPRequest, _ signer: Credentials?) async throws -> HTTPResponse {
    let message =
      signer.map {
        Signer($0, region: region.name, service: service.rawValue)
          .signed(request, at: system.timing.now())
      } ?? request
    return try await system.exchange.send(message, timeout: retry.timeout, limit: 16 << 20)
  }

  private func unreachable(_ operation: String, _ error: ExchangeError) -> Failure {
    let remedy =
      switch error {
      case .unresolved(_, isDefinite: true):
        "check that '\(region)' is an AWS region, that this machine's DNS works, and whether it needs"
          + " HTTPS_PROXY or a VPC endpoint for \(service.rawValue)"
      case .unresolved(_, isDefinite: false):
        "check the name servers in /etc/resolv.conf and the route to them"
      case .untrusted(let failure): failure.remedy
      default:
        "check the route to AWS: a NAT gateway, a VPC endpoint for \(service.rawValue), or"
          + " HTTPS_PROXY"
      }
    return Failure(
      .unreachable,
      "cannot send \(service.rawValue):\(operation) to \(endpoint)",
      why: error.description,
      remedy: remedy
    )
  }

  /// Decodes a JSON response.
  /// - Throws: `Failure` (`step`).
  func decode<Value: Decodable>(
    _ type: Value.Type,
    _ operation: String,
    json reply: HTTPResponse
  ) throws -> Value {
    do {
      return try JSONDecoder().decode(type, from: Data(reply.body))
    } catch {
      throw Failure(
        .step,
        "the response to \(service.rawValue):\(operation) is not the expected JSON",
        why: String(String(describing: error).prefix(300)),
        remedy: "check whether a proxy or a captive portal answers instead of AWS"
      )
    }
  }

  /// Sends a request in the AWS query protocol, which EC2 and STS use: a form-encoded POST that
  /// names the action.
  func query(_ action: String, _ parameters: [HTTPRequest.Field]) async throws -> XMLElement {
    let version = service == .ec2 ? "2016-11-15" : "2011-06-15"
    let form = [.init("Action", action), .init("Version", version)] + parameters
    let request = HTTPRequest(
      "POST",
      endpoint,
      headers: [.init("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")],
      body: Array(HTTPRequest.encoded(form).utf8)
    )
    let answer = try XMLElement(reading: try await send(action, request).body)
    guard answer.name == "\(action)Response" else {
      throw XMLElement.unexpected("it is <\(answer.name)>, not <\(action)Response>")
    }
    return answer
  }
}
