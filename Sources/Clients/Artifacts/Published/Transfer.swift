// SPDX-License-Identifier: Apache-2.0

/// How one run of curl ended, by its exit code and its `--write-out` values.
///
/// Source: curl(1), EXIT CODES and --write-out.
struct Transfer: Sendable {
  /// The argument of `--write-out`: a last line of the output.
  static let report = "\\n%{http_code} %{http_connect} %{url_effective}"

  let exitCode: Int32
  /// The HTTP status of the site's last response; 0 if there was none.
  let status: Int
  /// The HTTP status of the proxy's response to CONNECT; 0 if there was none.
  let proxyStatus: Int
  /// The URL after all redirects.
  let url: String
  let output: String
  /// curl's error output, for display only.
  private let errors: String

  init(exitCode: Int32, output: String, errors: String) {
    let end = output.utf8.lastIndex(of: UInt8(ascii: "\n"))
    let line = end.map { output.utf8[$0...].dropFirst() } ?? output.utf8[...]
    let words: [Substring] = String(decoding: line, as: UTF8.self).split(separator: " ")
    let values = words + ["", "", ""]
    self.exitCode = exitCode
    status = Int(values[0]) ?? 0
    proxyStatus = Int(values[1]) ?? 0
    url = String(values[2])
    self.output = String(decoding: output.utf8[..<(end ?? output.startIndex)], as: UTF8.self)
    self.errors = errors
  }

  /// curl's exit codes for a failed DNS lookup of the proxy or site, connection or TLS handshake.
  private static let connectionCodes: Set<Int32> = [5, 6, 7, 35, 97]
  /// curl's exit codes for a partial file, a timeout, an empty response, or a send or receive
  /// error.
  private static let interruptionCodes: Set<Int32> = [16, 18, 28, 52, 55, 56, 92]

  var outcome: Download.Outcome {
    if proxyStatus >= 300 {
      return .unreachable("the proxy answered HTTP \(proxyStatus) (\(reason))")
    }
    if status == 404 || status == 410 { return .absent }
    if exitCode == 0, isSuccess { return .done }
    return isUnanswered ? .unreachable(reason) : .broken(reason)
  }

  var isSuccess: Bool { (200..<300).contains(status) }

  /// Whether the server cannot resume a partial download.
  var refusesResuming: Bool { exitCode == 33 || exitCode == 36 || status == 416 }

  /// The total number of attempts to make for this kind of failure.
  var attempts: Int {
    let answer = proxyStatus >= 300 ? proxyStatus : status
    if answer >= 400 { return answer == 408 || answer == 429 || answer >= 500 ? .max : 1 }
    // A machine without internet access should not wait long.
    if isUnanswered { return 2 }
    return Self.interruptionCodes.contains(exitCode) ? .max : 1
  }

  /// Whether no site answered, other than with a redirect.
  private var isUnanswered: Bool {
    Self.connectionCodes.contains(exitCode)
      || (Self.interruptionCodes.contains(exitCode) && !isSuccess && status < 400)
  }

  private var reason: String {
    // curl would repeat the proxy's URL, which may contain a password.
    if exitCode == 5 { return "curl: (5) cannot resolve the proxy that the environment names" }
    if !errors.isEmpty { return errors }
    return exitCode == 0
      ? "the server answered HTTP \(status)" : "curl exited with code \(exitCode)"
  }
}
