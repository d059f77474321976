// SPDX-License-Identifier: Apache-2.0

import Platform
import SystemPackage
import Values

/// Standard output and standard error.
enum Terminal {
  static let eraseLine: String = "\r\u{1B}[K"

  /// Prompts for a password in the place of the status line; returns nil without a terminal.
  /// - Throws: `CancellationError` after Ctrl-C.
  static func secret(_ question: String) throws -> Sensitive? {
    try Prompt.secret((isatty(STDERR_FILENO) == 1 ? eraseLine : "") + question)
  }

  /// Writes all of `text`, even if another process has made the descriptor non-blocking.
  /// - Throws: `Errno`.
  static func write(_ text: String, to descriptor: Int32) throws {
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      do {
        let count = try rest.withUnsafeBytes { try FileDescriptor(rawValue: descriptor).write($0) }
        rest = rest.dropFirst(count)
      } catch Errno.wouldBlock {
        var output = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        _ = poll(&output, 1, -1)
      }
    }
  }

  /// The current terminal width; 80 if it is unknown.
  static func columns(of descriptor: Int32) -> Int { knownColumns(of: descriptor) ?? 80 }

  static var outputColumns: Int? { knownColumns(of: STDOUT_FILENO) }
  static var errorColumns: Int? { knownColumns(of: STDERR_FILENO) }

  /// The current width; nil for a file, a pipe, or a terminal that does not report its width.
  static func knownColumns(of descriptor: Int32) -> Int? {
    var size = winsize()
    let isKnown = ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0
    return isKnown ? Int(size.ws_col) : nil
  }
}

/// The last line of a terminal, which shows the current activity.
///
/// It must not wrap: only one line can be erased.
struct StatusLine {
  let text: String
  var meter: ProgressMeter?
  var updated = ContinuousClock.now

  /// Returns the line without its estimate if the work has stopped reporting progress.
  func aged(at now: ContinuousClock.Instant) -> Self {
    var line: Self = self
    if now - updated >= .seconds(3) { line.meter?.elapsed = nil }
    return line
  }

  /// Returns the line after `prefix`, shorter than `columns`; the bar appears if there is room.
  func rendered(after prefix: String, columns: Int) -> String {
    let words = (meter.map { "\($0.text)  " } ?? "") + text
    let parts = words.split { $0.isNewline || $0 == "\t" }
    let line = TerminalText.escape(parts.joined(separator: " "))
    let withBar = prefix + (meter.map { "\($0.bar) " } ?? "") + line
    if Self.width(of: withBar) < columns { return withBar }
    var cut = Substring((prefix + line).prefix(columns))
    if Self.width(of: cut) < columns { return String(cut) }
    while !cut.isEmpty, Self.width(of: cut) + 2 >= columns { cut = cut.dropLast() }
    return cut.isEmpty ? "" : cut + "…"
  }

  /// The most columns that a terminal may use: characters outside of ASCII can take two.
  private static func width(of text: some StringProtocol) -> Int {
    text.unicodeScalars.reduce(0) { $0 + ($1.isASCII ? 1 : 2) }
  }
}
