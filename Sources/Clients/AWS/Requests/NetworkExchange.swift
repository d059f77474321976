// SPDX-License-Identifier: Apache-2.0

import AsyncHTTPClient
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Platform
import TLS
import Values

/// Sends requests over the network, through the proxy that the environment sets for them.
struct NetworkExchange: Exchange {
  /// The trusted certificate authorities; a failure matters only when a request uses HTTPS.
  typealias Trust = Result<Authorities, Failure>

  private let direct: HTTPClient
  private let proxied: [Endpoint: HTTPClient]
  private let settings: ProxySettings
  private let trust: Trust
  private let socket: String?

  private init(settings: ProxySettings, trust: Trust, socket: String?) {
    self.settings = settings
    self.trust = trust
    self.socket = socket
    direct = Self.client(proxy: nil, trust)
    proxied = Dictionary(
      uniqueKeysWithValues: settings.all.map { ($0, Self.client(proxy: $0, trust)) }
    )
  }

  /// Loads the CA certificates from `AWS_CA_BUNDLE`, `SSL_CERT_FILE` or the system trust store.
  static func trust(environment: [String: String]) -> Trust {
    Trust { () throws(Failure) in
      try Authorities.find(variables: ["AWS_CA_BUNDLE", "SSL_CERT_FILE"], environment: environment)
    }
  }

  /// Runs `body` with an exchange, and closes the connections afterwards.
  ///
  /// `socket`: a Unix socket that gets all requests.
  static func with<Result: Sendable>(
    settings: ProxySettings,
    trust: Trust,
    socket: String? = nil,
    _ body: (NetworkExchange) async throws -> Result
  ) async throws -> Result {
    let exchange = NetworkExchange(settings: settings, trust: trust, socket: socket)
    do {
      let result = try await body(exchange)
      await exchange.close()
      return result
    } catch {
      await exchange.close()
      throw error
    }
  }

  func send(_ request: HTTPRequest, timeout: Duration, limit: Int) async throws -> HTTPResponse {
    if request.endpoint.scheme == "https", case .failure(let failure) = trust {
      throw ExchangeError.untrusted(failure)
    }
    let local = socket.map { "http+unix://\($0.percentEncoded)\(request.target)" }
    var message = HTTPClientRequest(url: local ?? request.url)
    message.method = .init(rawValue: request.method)
    for header in request.headers { message.headers.add(name: header.name, value: header.value) }
    message.headers.replaceOrAdd(name: "Host", value: request.endpoint.authority)
    message.headers.replaceOrAdd(name: "User-Agent", value: "kubewright")
    if !request.body.isEmpty { message.body = .bytes(request.body) }
    do {
      let response = try await client(for: request.endpoint)
        .execute(message, timeout: .nanoseconds(timeout.nanoseconds))
      let buffer = try await response.body.collect(upTo: limit)
      return HTTPResponse(
        status: Int(response.status.code),
        headers: response.headers.map { .init($0.name, $0.value) },
        body: Array(buffer.readableBytesView)
      )
    } catch is NIOTooManyBytesError {
      throw ExchangeError.tooLarge(limit)
    } catch let error as HTTPClientError {
      throw Self.reason(error)
    } catch let error as HTTPParserError where error == .invalidEOFState {
      throw ExchangeError.truncated
    } catch let error as IOError where error.errnoCode == ECONNREFUSED {
      throw ExchangeError.refused
    } catch let error as NIOConnectionError {
      throw try await Self.reason(error)
    } catch is CancellationError {
      throw CancellationError()
    } catch {
      if let trustError = TrustError(error), case .success(let authorities) = trust {
        throw ExchangeError.untrusted(await explained(trustError, request.endpoint, authorities))
      }
      throw ExchangeError.other(String(String(describing: error).prefix(300)))
    }
  }

  private func explained(
    _ trustError: TrustError,
    _ endpoint: Endpoint,
    _ authorities: Authorities
  ) async -> Failure {
    let proxy = settings.proxy(for: endpoint)
    let shown =
      proxy == nil
      ? await PeerCertificate.of(host: endpoint.host, port: endpoint.port ?? 443) : nil
    return trustError.failure(
      host: endpoint.host,
      shown: shown,
      proxy: proxy.map { "the proxy \($0)" },
      authorities: authorities,
      now: .now()
    )
  }

  private func client(for endpoint: Endpoint) -> HTTPClient {
    settings.proxy(for: endpoint).flatMap { proxied[$0] } ?? direct
  }

  private func close() async {
    for client in [direct] + proxied.values {
      do { try await client.shutdown() } catch { continue }
    }
  }

  private static func client(proxy: Endpoint?, _ trust: Trust) -> HTTPClient {
    var configuration = HTTPClient.Configuration()
    if case .success(let authorities) = trust {
      var tls = TLSConfiguration.makeClientConfiguration()
      tls.trustRoots = .file(authorities.path)
      configuration.tlsConfiguration = tls
    }
    configuration.timeout = .init(connect: .seconds(5), read: .seconds(30))
    configuration.httpVersion = .http1Only
    // A redirected request would carry its signature to another host.
    configuration.redirectConfiguration = .disallow
    configuration.connectionPool.retryConnectionEstablishment = false
    configuration.proxy = proxy.map {
      .server(host: $0.host, port: $0.port ?? ($0.scheme == "https" ? 443 : 80))
    }
    // On macOS, the default event loop group uses a TLS library that cannot read CA bundle files.
    return HTTPClient(
      eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
      configuration: configuration
    )
  }

  private static func reason(_ error: HTTPClientError) -> ExchangeError {
    switch error {
    case .connectTimeout, .readTimeout, .deadlineExceeded, .getConnectionFromPoolTimeout: .timeout
    case .remoteConnectionClosed: .truncated
    default: .other(error.shortDescription)
    }
  }

  private static func reason(_ error: NIOConnectionError) async throws -> ExchangeError {
    let errors = error.connectionErrors.map(\.error)
    // For a proxied request, `error.host` is the proxy.
    if errors.isEmpty {
      return .unresolved(error.host, isDefinite: try await NameLookup.isMissing(error.host))
    }
    if errors.allSatisfy({ ($0 as? IOError)?.errnoCode == ECONNREFUSED }) { return .refused }
    return .other(errors.map { String(describing: $0) }.joined(separator: "; "))
  }
}

extension Duration {
  fileprivate var nanoseconds: Int64 {
    components.seconds * 1_000_000_000 + components.attoseconds / 1_000_000_000
  }
}

/// Asks the system's resolver why a name does not resolve, which the HTTP client does not report.
enum NameLookup {
  /// Returns whether `host` certainly has no address: false if no name server answered, or if the
  /// name has an address by now.
  static func isMissing(_ host: String) async throws -> Bool {
    try await NIOThreadPool.singleton.runIfActive { isDefinite(code(of: host)) }
  }

  /// Returns whether another lookup would fail too: the name does not exist or has no address.
  ///
  /// Source: getaddrinfo(3). EAI_NODATA (-5) and EAI_ADDRFAMILY (-9) are GNU extensions, which some
  /// headers lack.
  static func isDefinite(_ code: Int32) -> Bool { [EAI_NONAME, -5, -9].contains(code) }

  /// Returns 0 or an `EAI_…` code.
  static func code(of host: String) -> Int32 {
    var hints = addrinfo()
    hints.ai_socktype = SocketType.stream
    var found: UnsafeMutablePointer<addrinfo>?
    let code = getaddrinfo(host, nil, &hints, &found)
    if let found { freeaddrinfo(found) }
    return code
  }
}
