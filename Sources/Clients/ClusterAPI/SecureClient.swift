// SPDX-License-Identifier: Apache-2.0

import AsyncHTTPClient
import Essentials
import NIOCore
import NIOHTTP1
import NIOHTTPCompression
import NIOPosix
import NIOSSL
import TLS
package import Values

/// An HTTPS client that trusts one CA, and uses one client certificate or bearer token.
package struct SecureClient: Sendable {
  /// A response; a status other than 2xx is a result, not an error.
  package struct Reply: Sendable {
    package let status: Int
    package let body: [UInt8]
    /// The texts of its Warning headers, which may quote the request.
    package let warnings: [String]
    /// The seconds in its Retry-After header.
    package let retryAfter: Int?

    /// Each of `warningHeaders` has the form `299 - "text"`.
    package init(status: Int, body: [UInt8], warningHeaders: [String] = [], retryAfter: Int? = nil)
    {
      self.retryAfter = retryAfter
      self.status = status
      self.body = body
      warnings = warningHeaders.map { header in
        JSONValue.parse(Array(header.drop { $0 != "\"" }.utf8))?.string ?? header
      }
    }

    package var text: String { String(decoding: body, as: UTF8.self) }
    package var succeeded: Bool { (200..<300).contains(status) }
  }

  /// The client's credentials.
  package enum Identity: Sendable {
    /// PEM of a certificate and of its private key.
    case certificate(String, key: Sensitive)
    case token(Sensitive)
  }

  /// A handler that replaces the server in simulations.
  package typealias Exchange =
    @Sendable (_ method: String, _ path: String, _ body: [UInt8]?) async throws -> Reply

  /// The host in the URL of an API server behind a port forward from 127.0.0.1.
  ///
  /// All API servers have this name in their certificates. kubeadm's certificates do not include
  /// 127.0.0.1.
  package static let forwardedServer = "kubernetes.default"

  private enum Channel: Sendable {
    case https(HTTPClient)
    case simulated(Exchange)
  }

  private let channel: Channel
  private let token: Sensitive?
  /// The factor for all time limits, which is greater than 1 for slow hosts.
  package let timeFactor: Double
  /// `https://10.0.0.1:6443`, without a slash at the end.
  package let base: String
  /// A kubeconfig that gives another tool the same access; nil in simulations.
  package let kubeconfig: Sensitive?

  /// - Parameters:
  ///   - base: `https://10.0.0.1:6443`.
  ///   - authority: the certificate of the trusted CA, in PEM.
  ///   - identity: the client's credentials.
  ///   - timeFactor: the factor for all time limits.
  /// - Throws: `Failure` (`state`) if the PEM cannot be read.
  package init(base: String, authority: String, identity: Identity, timeFactor: Double = 1) throws {
    var configuration = HTTPClient.Configuration()
    do {
      var tls = TLSConfiguration.makeClientConfiguration()
      tls.minimumTLSVersion = .tlsv12
      tls.trustRoots = .certificates(try NIOSSLCertificate.fromPEMBytes(Array(authority.utf8)))
      switch identity {
      case .certificate(let certificate, let key):
        tls.certificateChain = try NIOSSLCertificate.fromPEMBytes(Array(certificate.utf8))
          .map { .certificate($0) }
        tls.privateKey = .privateKey(try NIOSSLPrivateKey(bytes: key.reveal(), format: .pem))
        token = nil
      case .token(let text): token = text
      }
      configuration.tlsConfiguration = tls
    } catch {
      throw Failure(
        .state,
        "cannot use the certificates for \(base)",
        why: String(describing: error),
        remedy: "restore the state directory's pki from a backup, or correct the CA in the spec"
      )
    }
    configuration.dnsOverride = [Self.forwardedServer: "127.0.0.1"]
    configuration.timeout = .init(
      connect: .seconds(Int64(5 * timeFactor)),
      read: .seconds(Int64(60 * timeFactor))
    )
    configuration.httpVersion = .http1Only
    // Use compression: lists and metrics are megabytes long, and would saturate a slow link.
    configuration.decompression = .enabled(limit: .size(256 << 20))
    configuration.redirectConfiguration = .disallow
    configuration.connectionPool.retryConnectionEstablishment = false
    // Close idle connections quickly: if the host has lost power, a reused connection hangs until
    // it times out.
    configuration.connectionPool.idleTimeout = .seconds(3)
    // Effectively no limit: callers already limit their concurrency, and a request that queued here
    // for a connection could time out.
    configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = 1024
    // On macOS, the default event loop group uses a TLS library that does not accept client
    // certificates.
    channel = .https(
      HTTPClient(
        eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
        configuration: configuration
      )
    )
    self.base = base
    self.timeFactor = timeFactor
    kubeconfig = Self.kubeconfig(base: base, authority: authority, identity: identity)
  }

  package init(base: String, exchange: @escaping Exchange) {
    channel = .simulated(exchange)
    token = nil
    kubeconfig = nil
    timeFactor = 1
    self.base = base
  }

  /// Closes the connections; an open client crashes when it is deallocated, so callers use `with`.
  func close() async {
    guard case .https(let client) = channel else { return }
    do { try await client.shutdown() } catch { return }
  }

  /// Runs `body` with a client, and closes it even if `body` throws.
  package static func with<Result: Sendable>(
    base: String,
    authority: String,
    identity: Identity,
    _ body: (SecureClient) async throws -> Result
  ) async throws -> Result {
    let client = try SecureClient(base: base, authority: authority, identity: identity)
    do {
      let result = try await body(client)
      await client.close()
      return result
    } catch {
      await client.close()
      throw error
    }
  }

  /// Opens `count` connections for later requests, by asking for `path` on each.
  package func connect(_ count: Int, asking path: String) async {
    guard case .https = channel else { return }
    await withTaskGroup(of: Void.self) { group in
      for _ in 0..<count { group.addTask { _ = try? await send("GET", path) } }
    }
  }

  /// Sends a request.
  ///
  /// `path` starts with a slash and may have a query. `deadline` is for the whole exchange, and
  /// `limit` is the maximum size of the response in bytes.
  ///
  /// - Throws: `Failure` (`unreachable`) with the reason of TLS or the socket, or (`step`) with the
  ///   status `tooLarge`.
  package func send(
    _ method: String = "GET",
    _ path: String,
    body: [UInt8]? = nil,
    contentType: String = "application/json",
    deadline: Duration = .seconds(15),
    limit: Int = SecureClient.largestReply
  ) async throws -> Reply {
    if case .simulated(let exchange) = channel { return try await exchange(method, path, body) }
    return try await execute(method, path, body, contentType, deadline) { response in
      do {
        return Reply(
          status: Int(response.status.code),
          body: Array(try await response.body.collect(upTo: limit).readableBytesView),
          warningHeaders: response.headers["Warning"],
          retryAfter: response.headers.first(name: "Retry-After").flatMap { Int($0) }
        )
      } catch is NIOTooManyBytesError {
        var failure = Failure(
          .step,
          "\(method) \(base)\(path)",
          why: "the response has more than \(limit) bytes"
        )
        failure.status = Self.tooLarge
        throw failure
      }
    }
  }

  /// The size of a response that holds any single object.
  ///
  /// etcd stores up to 1.5 MiB for a key, and JSON needs up to six bytes for each of them.
  package static let largestReply: Int = 16 << 20

  /// The `status` of the failure for a response that exceeds its limit.
  static let tooLarge: Int = 413

  /// Sends a request whose response may be of any size, and streams its records to `read`.
  ///
  /// `deadline` covers the whole response. The request ends early if `isDone` returns true.
  ///
  /// - Returns: the status; for a non-2xx status, `read` gets the lines of the error body.
  /// - Throws: `Failure` (`unreachable`), and errors of `read`.
  func lines(
    _ method: String,
    _ path: String,
    body: [UInt8]?,
    deadline: Duration,
    framing: RecordBuffer.Framing = .lines,
    until isDone: () -> Bool = { false },
    _ read: (ArraySlice<UInt8>) throws -> Void
  ) async throws -> Int {
    var records = RecordBuffer(framing)
    if case .simulated(let exchange) = channel {
      let reply = try await exchange(method, path, body)
      for record in records.append(reply.body) { try read(record) }
      if !records.rest.isEmpty { try read(records.rest[...]) }
      return reply.status
    }
    return try await execute(method, path, body, "application/json", deadline) { response in
      for try await buffer in response.body {
        for record in records.append(Array(buffer.readableBytesView)) { try read(record) }
        if isDone() { return Int(response.status.code) }
        guard records.rest.count < Self.largestReply else {
          throw Failure(.unreachable, "\(method) \(base)\(path)", why: "a line is too long")
        }
      }
      if !records.rest.isEmpty { try read(records.rest[...]) }
      return Int(response.status.code)
    }
  }

  /// The media types that requests ask for.
  @TaskLocal static var accepted: String = "application/json"

  private func execute<Result>(
    _ method: String,
    _ path: String,
    _ body: [UInt8]?,
    _ contentType: String,
    _ deadline: Duration,
    _ read: (HTTPClientResponse) async throws -> Result
  ) async throws -> Result {
    guard case .https(let client) = channel else {
      throw Failure(.unreachable, "\(method) \(base)\(path)", why: "it is simulated")
    }
    var request = HTTPClientRequest(url: base + path)
    request.method = .init(rawValue: method)
    request.headers.add(name: "User-Agent", value: "kubewright")
    request.headers.add(name: "Accept", value: Self.accepted)
    if let token {
      request.headers.add(name: "Authorization", value: "Bearer \(token.revealText())")
    }
    if let body {
      request.headers.add(name: "Content-Type", value: contentType)
      request.body = .bytes(body)
    }
    let limit: Duration = deadline * timeFactor
    do {
      return try await read(
        try await client.execute(request, timeout: .nanoseconds(limit.nanoseconds))
      )
    } catch is CancellationError {
      throw CancellationError()
    } catch let failure as Failure {
      throw failure
    } catch {
      throw Failure(
        .unreachable,
        "\(method) \(base)\(path)",
        why: ConnectionErrorText.text(of: error)
      )
    }
  }
}

extension Duration {
  fileprivate var nanoseconds: Int64 {
    components.seconds * 1_000_000_000 + components.attoseconds / 1_000_000_000
  }
}
