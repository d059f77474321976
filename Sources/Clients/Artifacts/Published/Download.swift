// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TLS
import Values

/// Fetches files over HTTPS with curl, and retries after transient failures.
struct Download: Sendable {
  /// The result of a download.
  enum Outcome: Sendable, Equatable {
    case done
    /// The site says that it has no such file: HTTP 404 or 410.
    case absent
    /// The site cannot be reached, or a proxy refuses to connect to it.
    case unreachable(String)
    /// The site refused the request, or the download started but failed.
    case broken(String)

    /// Why the download failed; nil if it did not.
    var reason: String? {
      switch self {
      case .done: nil
      case .absent: "the server has no such file"
      case .unreachable(let reason), .broken(let reason): reason
      }
    }
  }

  /// The directory for partial downloads, which later runs resume.
  var directory: String
  /// The delay before each retry.
  var pauses: [Duration] = [.seconds(1), .seconds(3), .seconds(8)]
  /// Changes to the environment that curl inherits.
  var variables: [String: String?] = [:]
  /// A file with the certificate authorities to trust; nil for those of this machine.
  var authorityFile: String?
  private let environment: [String: String]

  init(
    directory: String,
    environment: [String: String] = ProcessInfo.processInfo.environment
  ) {
    self.directory = directory
    self.environment = environment
  }

  /// curl's exit codes for an untrusted certificate, and for unreadable certificate authorities.
  private static let distrustCodes: [Int32: TrustError] = [
    60: .unsigned, 77: .unreadableAuthorities,
  ]
  /// curl's exit code if the response is larger than `--max-filesize`.
  private static let tooLarge: Int32 = 63

  /// Whether `url` uses HTTPS, or HTTP on this machine.
  static func isAllowed(_ url: String) -> Bool {
    if url.hasPrefix("https://") { return true }
    guard url.hasPrefix("http://") else { return false }
    let authority = url.dropFirst("http://".count).prefix { $0 != "/" }
    guard !authority.contains("@") else { return false }
    return ["127.0.0.1", "localhost", "[::1]"].contains {
      authority == $0 || authority.hasPrefix("\($0):")
    }
  }

  /// Fetches a small text.
  func text(_ url: String) async throws -> (Outcome, String) {
    let (outcome, transfer) = try await curl(url) {
      ["--fail", "--max-time", "30", "--max-filesize", "1048576"]
    }
    return (outcome, transfer?.output ?? "")
  }

  /// Asks whether `url` exists, by a request for its first byte.
  func probe(_ url: String) async throws -> Outcome {
    let (outcome, transfer) = try await curl(url) {
      ["--fail", "--max-time", "30", "--range", "0-0"]
        + ["--max-filesize", "65536", "--output", "/dev/null"]
    }
    // A server that ignores Range sends the whole file and hits the size limit, which also shows
    // that the file exists.
    return transfer?.exitCode == Self.tooLarge && transfer?.isSuccess == true ? .done : outcome
  }

  /// Asks for the first byte of `url`, and returns the size of the file; nil if the site does not say.
  func size(of url: String) async throws -> Int? {
    let (outcome, transfer) = try await curl(url) {
      ["--fail", "--max-time", "30", "--range", "0-0", "--max-filesize", "65536"]
        + ["--dump-header", "-", "--output", "/dev/null"]
    }
    guard outcome == .done, transfer?.status == 206 else { return nil }
    // RFC 9110, 14.4.
    let start = "content-range: bytes 0-0/"
    return transfer?.output.lowercased().split(whereSeparator: \.isNewline)
      .last { $0.hasPrefix(start) }.flatMap { Int($0.dropFirst(start.count)) }
      .flatMap { (1...1 << 40).contains($0) ? $0 : nil }
  }

  /// Fetches a small response with its headers, whatever its status.
  ///
  /// `headers` may contain secrets. curl does not send Authorization to another host.
  func answer(_ url: String, headers: [String]) async throws -> (Outcome, Transfer?) {
    try await curl(url, input: headers.map { "\($0)\n" }.joined()) {
      ["--include", "--max-time", "30", "--max-filesize", "4194304", "--header", "@-"]
    }
  }

  /// Fetches `url` into a file and returns its path; an interrupted download is resumed.
  func file(_ url: String) async throws -> (Outcome, path: String) {
    try Files.makeDirectory(directory)
    let path =
      "\(directory)/\(Digest(of: url).short)-\(url.split(separator: "/").last ?? "file").part"
    let options = ["--fail", "--speed-limit", "1024", "--speed-time", "30", "--output", path]
    let (outcome, transfer) = try await curl(url) {
      options + ((FileStatus(of: path)?.size ?? 0) > 0 ? ["--continue-at", "-"] : [])
    }
    guard transfer?.refusesResuming == true else { return (outcome, path) }
    try Files.remove(path)
    return (try await curl(url) { options }.outcome, path)
  }

  /// Runs curl, and retries until it succeeds or another retry would not help.
  ///
  /// curl gets the certificate authorities that Kubewright trusts; without any, it does not run.
  private func curl(
    _ url: String,
    input: String = "",
    options: () -> [String]
  ) async throws -> (outcome: Outcome, transfer: Transfer?) {
    let isSecure = !url.hasPrefix("http://")
    let scheme = isSecure ? "=https" : "=http"
    var common = [
      "curl", "--disable", "--silent", "--show-error", "--globoff", "--location", "--proto", scheme,
      "--proto-redir", scheme, "--max-redirs", "5", "--write-out", Transfer.report, "--url", url,
    ]
    var authorities: Authorities?
    if isSecure {
      do {
        let found = try Authorities.find(
          variables: ["CURL_CA_BUNDLE", "SSL_CERT_FILE"],
          environment: authorityFile.map { ["SSL_CERT_FILE": $0] } ?? environment
        )
        common += [found.isDirectory ? "--capath" : "--cacert", found.path]
        authorities = found
      } catch {
        return (.unreachable(error.description), nil)
      }
    }
    var attempt = 1
    while true {
      // The connect timeout includes DNS and TLS, so retries get a longer one in case the network
      // is slow.
      let words = common + ["--connect-timeout", attempt == 1 ? "5" : "15"] + options()
      let result = try await LocalCommand(words, environment: variables).outcome(input: input)
      let transfer = Transfer(
        exitCode: result.exitCode,
        output: result.output,
        errors: result.error
      )
      if let authorities, let trustError = Self.distrustCodes[result.exitCode] {
        let failure = await explained(trustError, url, result.error, authorities)
        return (.unreachable(failure.description), transfer)
      }
      guard attempt < transfer.attempts, attempt <= pauses.count else {
        return (transfer.outcome, transfer)
      }
      try await Task.sleep(for: pauses[attempt - 1])
      attempt += 1
    }
  }

  private func explained(
    _ trustError: TrustError,
    _ url: String,
    _ errors: String,
    _ authorities: Authorities
  ) async -> Failure {
    let parts = URLComponents(string: url)
    let host: String = parts?.host ?? url
    // The proxy's URL may contain a password, so the message has only the name of the variable.
    let proxy = ["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"]
      .first { environment[$0]?.isEmpty == false }
    let shown: PeerCertificate? =
      proxy == nil ? await PeerCertificate.of(host: host, port: parts?.port ?? 443) : nil
    return (errors.contains("subject name") ? .otherName : trustError).failure(
      host: host,
      shown: shown,
      proxy: proxy.map { "the proxy that \($0) names" },
      authorities: authorities,
      now: .now()
    )
  }
}
