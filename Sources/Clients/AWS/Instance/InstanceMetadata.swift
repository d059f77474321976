// SPDX-License-Identifier: Apache-2.0

import Values

/// A client for the instance metadata service (IMDS): version 2 with tokens, and version 1 if
/// allowed.
///
/// The service may not be up yet on a machine that has just booted, so the first request waits for
/// it. If it does not answer in time, all later requests fail at once.
package actor InstanceMetadata {
  /// The options of the client.
  package struct Options: Sendable, Equatable {
    /// Whether to use version 1, which has no tokens.
    package var allowsVersion1: Bool = true
    /// How long to wait until the service answers.
    package var totalTimeout: Duration = .seconds(30)
  }

  private enum Session {
    case unknown
    case version2(token: Sensitive, until: Duration)
    case version1
  }

  /// The result of one attempt.
  private enum Attempt {
    case reply(HTTPResponse)
    case notYet(String)
    /// The service answers, but not to the token request.
    case noToken(String)
  }

  private let endpoint: Endpoint
  private let exchange: any Exchange
  private let timing: Timing
  private let options: Options
  /// Why the environment disables the service; nil if it does not.
  package nonisolated let disabled: String?
  private var session = Session.unknown
  /// The timeout of a token request, which doubles each time.
  private var tokenTimeout = InstanceMetadata.timeout
  private var firstAsked: Duration?
  private var hasAnswered = false
  private var gaveUp: Failure?

  private static let tokenSeconds = 21_600
  private static let pause = Duration.seconds(1)
  private static let timeout = Duration.seconds(2)
  private static let limit = 64 << 10

  /// Reads AWS_EC2_METADATA_SERVICE_ENDPOINT, …_ENDPOINT_MODE, AWS_EC2_METADATA_DISABLED and
  /// AWS_EC2_METADATA_V1_DISABLED.
  /// - Throws: `Failure` (`invalidInput`) if the endpoint is not a URL.
  package init(_ options: Options = Options(), system: SystemAccess) throws {
    let isIPv6 =
      system.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE")?.lowercased() == "ipv6"
    let text =
      system.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT")
      ?? (isIPv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254")
    guard let endpoint = Endpoint(text) else {
      throw Failure(.invalidInput, "AWS_EC2_METADATA_SERVICE_ENDPOINT is not a URL")
    }
    self.endpoint = endpoint
    exchange = system.exchange
    timing = system.timing
    var options = options
    if system.isOn("AWS_EC2_METADATA_V1_DISABLED") { options.allowsVersion1 = false }
    self.options = options
    disabled =
      system.isOn("AWS_EC2_METADATA_DISABLED") ? "AWS_EC2_METADATA_DISABLED is true" : nil
  }

  /// Returns a value of printable characters on one line, or on several with `multiline`.
  ///
  /// `path` starts with `/latest/`. Returns nil if the instance does not have the value.
  ///
  /// - Throws: `Failure` (`unreachable`, or `preflight` if the instance forbids the request).
  package func text(_ path: String, multiline: Bool = false) async throws -> String? {
    guard let bytes = try await bytes(path) else { return nil }
    guard
      bytes.allSatisfy({ (0x20...0x7e).contains($0) || (multiline && ($0 == 10 || $0 == 13)) }),
      multiline || bytes.count <= 1024
    else {
      throw Failure(
        .step,
        "the response of \(endpoint)\(path) is not instance metadata",
        remedy: "check whether another service uses that address"
      )
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Returns the bytes at a path, or nil if the instance does not have it.
  /// - Throws: the errors of `text`.
  package func bytes(_ path: String) async throws -> [UInt8]? {
    if let disabled {
      throw Failure(.unreachable, "instance metadata is switched off", why: disabled)
    }
    if let gaveUp { throw gaveUp }
    let now = timing.elapsed()
    let start = hasAnswered ? now : firstAsked ?? now
    firstAsked = start
    while true {
      let failure: Failure
      switch try await attempt(path) {
      case .reply(let reply):
        hasAnswered = true
        if reply.status == 404 { return nil }
        return reply.body
      case .notYet(let reason): failure = absent(reason)
      case .noToken(let reason): failure = hopLimit(reason)
      }
      // Include the pause, so that no attempt starts after the deadline.
      let left = options.totalTimeout - (timing.elapsed() - start) - Self.pause
      guard left > .zero else {
        if !hasAnswered { gaveUp = failure }
        throw failure
      }
      tokenTimeout = max(Self.timeout, min(tokenTimeout, left))
      try await timing.sleep(Self.pause)
    }
  }

  /// Whether the service refuses a request without a token, as it does with `--http-tokens required`.
  /// - Throws: `Failure` (`unreachable`) if it does not answer.
  package func requiresTokens() async throws -> Bool {
    do {
      return try await send(HTTPRequest("GET", endpoint, path: "/latest/meta-data/")).status == 401
    } catch let error as ExchangeError {
      throw absent(error.description)
    }
  }

  private func attempt(_ path: String) async throws -> Attempt {
    if let failed = try await openSession() { return failed }
    do {
      let reply = try await get(path)
      switch reply.status {
      case 200, 404: return .reply(reply)
      case 401:
        session = .unknown
        return .notYet("HTTP 401: it rejected its own token")
      case 403: throw forbidden
      default: return .notYet("HTTP \(reply.status)")
      }
    } catch let error as ExchangeError {
      return .notYet(error.description)
    }
  }

  /// Gets a token or selects version 1; returns nil on success.
  private func openSession() async throws -> Attempt? {
    switch session {
    case .version1: return nil
    case .version2(_, let until) where timing.elapsed() < until: return nil
    default: break
    }
    let seconds = Self.tokenSeconds
    let request = HTTPRequest(
      "PUT",
      endpoint,
      path: "/latest/api/token",
      headers: [.init("X-aws-ec2-metadata-token-ttl-seconds", String(seconds))]
    )
    do {
      let reply = try await exchange.send(request, timeout: tokenTimeout, limit: Self.limit)
      switch reply.status {
      case 200:
        guard !reply.body.isEmpty, reply.body.allSatisfy({ (0x21...0x7e).contains($0) }) else {
          return .notYet("it returned an invalid token")
        }
        // Renew a minute early, so that the token does not expire during a request.
        let until = timing.elapsed() + .seconds(seconds - 60)
        session = .version2(token: Sensitive(reply.body), until: until)
        return nil
      case 403: throw forbidden
      case 404, 405, 501:
        guard options.allowsVersion1 else { throw noVersion2("HTTP \(reply.status)") }
        session = .version1
        return nil
      default: return .notYet("HTTP \(reply.status) for the token request")
      }
    } catch ExchangeError.timeout {
      return try await probeWithoutToken()
    } catch let error as ExchangeError {
      return .notYet(error.description)
    }
  }

  /// Finds out whether the service is absent, or only fails to answer token requests.
  ///
  /// In the latter case, either the service is slow or the token response exceeds the IP hop limit.
  /// Only a longer wait can tell these apart, so the token timeout is doubled.
  private func probeWithoutToken() async throws -> Attempt? {
    do {
      let reply = try await send(HTTPRequest("GET", endpoint, path: "/latest/meta-data/"))
      guard reply.status == 200 || reply.status == 401 else {
        return .notYet("HTTP \(reply.status)")
      }
      if reply.status == 200, options.allowsVersion1 {
        session = .version1
        return nil
      }
    } catch let error as ExchangeError {
      return .notYet(error.description)
    }
    let waited = tokenTimeout.components.seconds
    tokenTimeout *= 2
    return .noToken(
      "the token request (PUT) got no answer within \(waited) s, while GET is answered"
    )
  }

  private func get(_ path: String) async throws -> HTTPResponse {
    var headers: [HTTPRequest.Field] = []
    if case .version2(let token, _) = session {
      headers.append(.init("X-aws-ec2-metadata-token", token.revealText()))
    }
    return try await send(HTTPRequest("GET", endpoint, path: path, headers: headers))
  }

  private func send(_ request: HTTPRequest) async throws -> HTTPResponse {
    try await exchange.send(request, timeout: Self.timeout, limit: Self.limit)
  }

  private var forbidden: Failure {
    Failure(
      .preflight,
      "instance metadata is switched off for this instance",
      why: "HTTP 403",
      remedy: "aws ec2 modify-instance-metadata-options --instance-id ID --http-endpoint enabled"
    )
  }

  private func absent(_ why: String) -> Failure {
    Failure(
      .unreachable,
      "instance metadata at \(endpoint) does not answer",
      why: why,
      remedy: "run this on an EC2 instance; in a container with its own network the instance's"
        + " metadata hop limit must be 2 (aws ec2 modify-instance-metadata-options --instance-id ID"
        + " --http-put-response-hop-limit 2)"
    )
  }

  private func hopLimit(_ why: String) -> Failure {
    Failure(
      .preflight,
      "instance metadata returned no token for version 2",
      why: why,
      remedy: "the hop limit is likely too low for this network: aws ec2"
        + " modify-instance-metadata-options --instance-id ID --http-put-response-hop-limit 2"
    )
  }

  private func noVersion2(_ why: String) -> Failure {
    Failure(
      .preflight,
      "instance metadata has no version 2, and version 1 is forbidden",
      why: why,
      remedy: "allow version 1, or update the service that answers at \(endpoint)"
    )
  }
}
