// SPDX-License-Identifier: Apache-2.0

import Platform
import Subprocess

/// The outcome of a session.
struct SessionOutcome: Sendable {
  /// Whether root's sh ran.
  let isReady: Bool
  /// The script's exit code; nil if it was stopped or the connection broke.
  private(set) var exitCode: Int32?
  let standardOutput: String
  private(set) var standardError = ""
  /// The output of the login shell before the script ran.
  let loginOutput: String
  /// Whether the user is not root, so that sudo was called.
  private(set) var usesSudo = false
  /// Whether the host itself ended the session, with an exit code.
  private(set) var isAnswered = false
  var passwordRefused = false
  var expired = false

  init(output: OutputText) {
    isReady = output.isReady
    standardOutput = output.text
    loginOutput = output.loginOutput
  }

  mutating func take(_ errors: ErrorText) {
    usesSudo = errors.sawSudo
    let (text, code) = errors.parted()
    standardError = text
    exitCode = code
  }

  /// Adds the exit status of the process.
  ///
  /// 255 is from ssh itself; other codes are the script's.
  mutating func end(_ status: TerminationStatus) {
    guard !expired, case .exited(let code) = status, code != 255 else { return }
    isAnswered = true
    if exitCode == nil, isReady { exitCode = code }
  }

  /// All output for error messages.
  var allOutput: String {
    [loginOutput, standardError].map { $0.trimmed }.filter { !$0.isEmpty }.joined(separator: "\n")
  }
}

/// Standard output: a login shell's output up to the ready line, then lines.
struct OutputText: Sendable {
  private let ready: [UInt8]
  private(set) var isReady = false
  private var bytes: [UInt8] = []
  private var lineStart = 0
  private var before: [UInt8] = []

  init(token: String) {
    ready = Array("\(token) ready".utf8)
  }

  var count: Int { bytes.count + before.count }
  var text: String { String(decoding: bytes, as: UTF8.self) }
  var loginOutput: String { String(decoding: before.suffix(4096), as: UTF8.self) }

  /// Adds received bytes, and returns the completed lines without their line ends.
  mutating func take(_ buffer: UnsafeRawBufferPointer) -> [String] {
    var lines: [String] = []
    var rest = buffer
    while let start = rest.baseAddress, let end = memchr(start, 10, rest.count) {
      let part = UnsafeRawBufferPointer(start: start, count: UnsafeRawPointer(end) - start + 1)
      rest = UnsafeRawBufferPointer(rebasing: rest[part.count...])
      if isReady {
        bytes.append(contentsOf: part)
        lines.append(String(decoding: bytes[lineStart..<(bytes.count - 1)], as: UTF8.self))
        lineStart = bytes.count
      } else {
        before.append(contentsOf: part)
        guard before.dropLast().suffix(ready.count).elementsEqual(ready) else { continue }
        before.removeLast(ready.count + 1)
        isReady = true
      }
    }
    if isReady { bytes.append(contentsOf: rest) } else { before.append(contentsOf: rest) }
    return lines
  }

  /// Returns what the script has printed so far, and forgets it.
  mutating func removeBytes() -> [UInt8] {
    defer { (bytes, lineStart) = ([], 0) }
    return bytes
  }

  /// Returns the last line if it has no line end.
  mutating func finish() -> String? {
    guard lineStart < bytes.count else { return nil }
    defer { lineStart = bytes.count }
    return String(decoding: bytes[lineStart...], as: UTF8.self)
  }
}

/// The last 256 KiB of standard error, without the session's control lines.
struct ErrorText: Sendable {
  private static let limit = 256 << 10
  /// How many leading bytes are searched for sudo's prompts, which come first.
  private static let headLimit = 64 << 10

  private let token: String
  private var head: [UInt8] = []
  private var bytes: [UInt8] = []

  init(token: String) {
    self.token = token
  }

  private var prompt: [UInt8] { Array("\(token) password".utf8) }
  private var sudo: [UInt8] { Array("\(token) sudo\n".utf8) }

  var sawSudo: Bool { head.firstRange(of: sudo) != nil }

  /// Adds received bytes, and returns the number of completed password prompts.
  mutating func take(_ buffer: UnsafeRawBufferPointer) -> Int {
    bytes.append(contentsOf: buffer)
    if bytes.count > 2 * Self.limit { bytes.removeFirst(bytes.count - Self.limit) }
    guard head.count < Self.headLimit else { return 0 }
    let unseen = max(0, head.count - prompt.count + 1)
    head.append(contentsOf: buffer)
    return head[unseen...].ranges(of: prompt).count
  }

  /// Returns the script's text, and its exit code if it was reported.
  func parted() -> (text: String, exitCode: Int32?) {
    var text = String(decoding: bytes.suffix(Self.limit), as: UTF8.self)
    var code: Int32?
    if let line = text.ranges(of: "\n\(token) exit ").last {
      let digits = text[line.upperBound...].prefix { $0.isNumber && $0.isASCII }
      code = Int32(digits)
      let end =
        text[digits.endIndex...].first == "\n"
        ? text.index(after: digits.endIndex) : digits.endIndex
      text.removeSubrange(line.lowerBound..<end)
    }
    if sawSudo {
      text = text.replacing("\(token) sudo\n", with: "").replacing("\(token) password", with: "")
    }
    return (text, code)
  }
}

extension String {
  /// The text without white space at its ends.
  var trimmed: String {
    var text = self[...]
    while let first = text.first, first.isWhitespace { text.removeFirst() }
    while let last = text.last, last.isWhitespace { text.removeLast() }
    return String(text)
  }
}
