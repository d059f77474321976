// SPDX-License-Identifier: Apache-2.0

package import Values

/// An HTTP request.
package struct HTTPRequest: Sendable, Equatable {
  /// A header, or a query parameter before encoding.
  package struct Field: Sendable, Equatable {
    package let name: String
    package let value: String

    package init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }
  }

  package var method: String
  package var endpoint: Endpoint
  /// The percent-encoded path, with a leading slash.
  package var path: String
  /// The query parameters, not encoded.
  package var query: [Field]
  package var headers: [Field]
  package var body: [UInt8]

  package init(
    _ method: String = "GET",
    _ endpoint: Endpoint,
    path: String = "/",
    query: [Field] = [],
    headers: [Field] = [],
    body: [UInt8] = []
  ) {
    self.method = method
    self.endpoint = endpoint
    self.path = path
    self.query = query
    self.headers = headers
    self.body = body
  }

  /// The endpoint's path followed by the request's own.
  package var fullPath: String {
    let whole = endpoint.path + path
    return whole.isEmpty ? "/" : whole
  }

  /// The URL with its encoded query; a presigned URL is a credential.
  package var url: String { "\(endpoint.scheme)://\(endpoint.authority)\(target)" }

  /// The part of the URL after the host.
  var target: String { fullPath + (query.isEmpty ? "" : "?" + Self.encoded(query)) }

  /// Returns `a=1&b=2`, percent-encoded, for URLs and for the bodies of POST requests.
  package static func encoded(_ fields: [Field]) -> String {
    fields.map { "\($0.name.percentEncoded)=\($0.value.percentEncoded)" }
      .joined(separator: "&")
  }
}

/// An HTTP response.
package struct HTTPResponse: Sendable, Equatable {
  package let status: Int
  package var headers: [HTTPRequest.Field] = []
  package var body: [UInt8] = []

  package var text: String { String(decoding: body, as: UTF8.self) }

  /// Returns the first header with this name, ignoring case.
  package func header(_ name: String) -> String? {
    headers.first { $0.name.lowercased() == name.lowercased() }?.value
  }
}

/// Why a request got no usable response.
package enum ExchangeError: Error, Sendable, Equatable, CustomStringConvertible {
  /// No connection, or no complete response, in time.
  case timeout
  case refused
  /// The name does not resolve (`isDefinite`), or no name server answered.
  case unresolved(String, isDefinite: Bool)
  /// The response is longer than the given limit in bytes.
  case tooLarge(Int)
  /// The connection closed before the response was complete.
  case truncated
  /// The server, or a proxy in front of it, has a certificate that this machine does not trust.
  case untrusted(Failure)
  case other(String)

  /// Whether another attempt would fail in the same way.
  var isFinal: Bool {
    switch self {
    case .tooLarge, .untrusted: true
    case .timeout, .refused, .unresolved, .truncated, .other: false
    }
  }

  package var description: String {
    switch self {
    case .timeout: "timed out"
    case .refused: "connection refused"
    case .unresolved(let host, isDefinite: true): "the name \(host) has no address"
    case .unresolved(let host, isDefinite: false): "no name server answered for \(host)"
    case .tooLarge(let limit): "the response is longer than \(limit) bytes"
    case .truncated: "the connection closed before the response was complete"
    case .untrusted(let failure):
      failure.what + (failure.why.map { "\n\($0)" } ?? "")
    case .other(let text): text
    }
  }
}

/// Refuses all requests, for code that only reads files.
struct OfflineExchange: Exchange {
  func send(_ request: HTTPRequest, timeout: Duration, limit: Int) async throws -> HTTPResponse {
    throw ExchangeError.refused
  }
}

/// Sends HTTP requests; tests replace the network with their own implementation.
package protocol Exchange: Sendable {
  /// Sends a request and returns the response, whatever its status.
  ///
  /// `timeout` covers the whole exchange. `limit` is the maximum size of the body in bytes.
  ///
  /// - Throws: `ExchangeError`, `CancellationError`.
  func send(_ request: HTTPRequest, timeout: Duration, limit: Int) async throws -> HTTPResponse
}
