// SPDX-License-Identifier: Apache-2.0

import Values

/// The last response in the output of `curl --include`, after those of proxies and redirects.
struct RegistryResponse: Sendable {
  /// By lower-case name.
  private(set) var headers: [String: String] = [:]
  let body: String

  init(_ output: String) {
    var rest = output[...]
    while rest.hasPrefix("HTTP/"), let end = rest.firstRange(of: "\r\n\r\n") {
      headers = [:]
      for line in rest[..<end.lowerBound].split(whereSeparator: \.isNewline) {
        guard let colon = line.firstIndex(of: ":") else { continue }
        headers[line[..<colon].lowercased()] = String(line[colon...].dropFirst().drop { $0 == " " })
      }
      rest = rest[end.upperBound...]
    }
    body = String(rest)
  }
}

/// The authentication that a registry requests in its WWW-Authenticate header.
enum Challenge: Sendable, Equatable {
  case basic
  /// A bearer token, to be fetched from this URL.
  case bearer(String)

  /// Parses `Bearer realm="URL",service="NAME",scope="SCOPE"` or `Basic …`.
  init?(_ header: String) {
    let scheme = header.prefix { $0 != " " }
    if scheme.lowercased() == "basic" {
      self = .basic
      return
    }
    // Values are quoted and may contain commas, so every second part is a value.
    let parts = header.dropFirst(scheme.count)
      .split(separator: "\"", omittingEmptySubsequences: false)
    var values: [String: Substring] = [:]
    for index in stride(from: 1, to: parts.count, by: 2) {
      values[String(parts[index - 1].filter(\.isLetter)).lowercased()] = parts[index]
    }
    guard scheme.lowercased() == "bearer", let realm = values["realm"] else { return nil }
    let query = ["service", "scope"].compactMap { key in
      values[key].map { "\(key)=\($0.utf8.percentEncoded(keeping: "-._:/"))" }
    }
    let separator = query.isEmpty ? "" : realm.contains("?") ? "&" : "?"
    self = .bearer("\(realm)\(separator)\(query.joined(separator: "&"))")
  }
}
