// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Essentials
import Planner
import Platform
import Values

/// Writes results to standard output and everything else to standard error.
///
/// On a terminal, the last line shows the current status.
actor Console {
  /// Which progress gets permanent lines; notes, warnings and failures always do.
  enum Detail {
    /// The phases of an operation that runs many plans, and one line for each plan.
    case phases
    /// In a log, also the stages and the hosts that got uploads.
    case stages
    case everything
  }

  private var detail: Detail = .everything
  private let started = ContinuousClock.now
  private let live: Bool
  private var statusLine: StatusLine?
  /// Why a result could not be written.
  private var outputError: (any Error)?
  private var lastLogged = ContinuousClock.now
  /// The current activity, which `breakSilence` logs when there is no terminal; the next permanent
  /// line clears it.
  private var activity: String?

  /// The longest gap between log lines; a longer gap makes the run appear to hang.
  private static let longestSilence = Duration.seconds(30)

  init() {
    live = isatty(STDERR_FILENO) == 1
  }

  func use(_ detail: Detail) { self.detail = detail }

  var isVerbose: Bool { detail == .everything }

  /// Whether stages get permanent lines, instead of a place in the status.
  var logsStages: Bool { isVerbose || detail == .stages && !live }

  /// Writes a permanent line with the time since the start: `[ 12.3s] host: step`.
  func log(_ text: String, isGood: Bool? = nil) {
    clear()
    let time: String = "[\(elapsed)] "
    let columns: Int? = Terminal.errorColumns
    let lines: [String] = LineWrapper.lines(of: text)
    let indent: Int = time.count + LineWrapper.indent(of: text) + 2
    let first: String = LineWrapper.hanging(
      SpecHint.completing(time + lines[0]),
      columns: columns,
      indent: indent
    )
    let rest: [String] = lines.dropFirst().map { LineWrapper.message($0, columns: columns) }
    write(([first] + rest).joined(separator: "\n") + "\n", to: STDERR_FILENO, isGood: isGood)
    lastLogged = .now
    activity = nil
    redraw()
  }

  /// Records the current activity for `breakSilence`, or on a terminal updates an existing status
  /// line.
  ///
  /// It never starts a status line, which could overwrite a prompt that ssh shows while it
  /// connects.
  func continues(_ text: String) {
    if !live {
      activity = text
    } else if statusLine != nil {
      status(text)
    }
  }

  /// Shows periodic progress until the task is cancelled.
  ///
  /// On a terminal, the status line's clock keeps ticking. Without a terminal, a line is logged
  /// after each long silence.
  func breakSilence() async {
    while (try? await Task.sleep(for: .seconds(1))) != nil {
      if let line = statusLine {
        statusLine = line.aged(at: .now)
        clear()
        redraw()
      }
      guard let text = activity, .now - lastLogged >= Self.longestSilence else { continue }
      log("  " + text)
      activity = text
    }
  }

  /// Replaces the status line; without a terminal, it appears only after a long silence.
  func status(_ text: String, _ meter: ProgressMeter? = nil) {
    guard live else { return continues(text + (meter.map { ": \($0.text)" } ?? "")) }
    clear()
    statusLine = StatusLine(text: text, meter: meter)
    redraw()
  }

  func endStatus() {
    clear()
    statusLine = nil
  }

  /// Writes plain text to standard error.
  func say(_ message: String) {
    finish()
    let text: String = LineWrapper.message(message, columns: Terminal.errorColumns)
    write(text.hasSuffix("\n") ? text : text + "\n", to: STDERR_FILENO)
  }

  /// Writes a result to standard output; with `replacing`, it clears the terminal first.
  func out(_ text: String, replacing: Bool = false, isGood: Bool? = nil) {
    endStatus()
    activity = nil
    // Moves the cursor to the top, and clears what is below.
    if replacing, isatty(STDOUT_FILENO) == 1 { control("\u{1B}[H\u{1B}[J", STDOUT_FILENO) }
    write(text.hasSuffix("\n") ? text : text + "\n", to: STDOUT_FILENO, isGood: isGood)
  }

  /// Writes a file's content, which only a terminal gets with its control characters escaped.
  func out(document text: String) {
    guard isatty(STDOUT_FILENO) != 1 else { return out(text.replacing("\r\n", with: "\n")) }
    finish()
    control(text.utf8.last == 0x0A ? text : text + "\n", STDOUT_FILENO)
  }

  /// Writes a prose result, which may be word-wrapped.
  func out(message: String) {
    out(LineWrapper.message(message, columns: Terminal.outputColumns))
  }

  /// Writes a plan as a result, without colors.
  func out(plan: [PlanLine]) {
    out(LineWrapper.plan(plan, columns: Terminal.outputColumns))
  }

  /// Writes a plan, in color on a terminal; `isResult`: to standard output.
  func show(plan: [PlanLine], isResult: Bool = false) {
    finish()
    let descriptor = isResult ? STDOUT_FILENO : STDERR_FILENO
    let columns: Int? = Terminal.knownColumns(of: descriptor)
    guard hasColors(descriptor) else {
      return write(LineWrapper.plan(plan, columns: columns), to: descriptor)
    }
    control(PlanColors.paint(plan, columns: columns), descriptor)
  }

  /// Shows a plan that the user is about to confirm: an overview of new hosts unless `isVerbose`.
  func propose(_ plan: ClusterPlan) {
    show(plan: PlanText.proposal(plan, isVerbose: isVerbose))
  }

  /// Removes the status line, and writes a final permanent line.
  func finish(_ last: String? = nil, isGood: Bool? = nil) {
    endStatus()
    activity = nil
    if let last { log(last, isGood: isGood) }
  }

  /// Checks that all results have been written.
  /// - Throws: `Failure`.
  func requireOutput() throws {
    guard let outputError else { return }
    throw Failure(
      .step,
      "cannot write to standard output",
      why: "\(outputError)",
      remedy: "the output is incomplete: check the file or the process that reads it"
    )
  }

  /// Asks the user to confirm; `flag` is the option that skips the prompt.
  /// - Throws: `Failure` if standard input is not a terminal.
  func confirm(_ question: String, flag: String) throws -> Bool {
    guard isatty(STDIN_FILENO) == 1 else {
      throw Failure(
        .preflight,
        "confirmation required, but standard input is not a terminal",
        remedy: "pass \(flag)"
      )
    }
    endStatus()
    write(
      LineWrapper.message("\(question) [y/N] ", columns: Terminal.errorColumns),
      to: STDERR_FILENO
    )
    let answer = try Prompt.answer()?.lowercased() ?? ""
    return answer == "y" || answer == "yes"
  }

  /// Ends the command unless the user confirms, or has passed `--yes`.
  /// - Throws: `Declined`.
  func require(_ question: String, _ yes: Bool) throws {
    guard try yes || confirm(question, flag: "--yes") else { throw Declined() }
  }

  /// Whether a person answers the questions.
  nonisolated func asks(_ yes: Bool) -> Bool { !yes && isatty(STDIN_FILENO) == 1 }

  /// Shows a plan, and returns whether the user confirms it or has passed `--yes`.
  /// - Throws: `Failure` if the plan has side effects, and nobody is asked.
  func agrees(to plan: ClusterPlan, _ yes: Bool) throws -> Bool {
    propose(plan)
    if !asks(yes) { try plan.requireNoSideEffects() }
    return try yes || confirm("Apply this plan?", flag: "--yes")
  }

  private var elapsed: String {
    let parts = (ContinuousClock.now - started).components
    let tenths = Int(parts.seconds) * 10 + Int(parts.attoseconds / 100_000_000_000_000_000)
    let text = "\(tenths / 10).\(tenths % 10)s"
    return String(repeating: " ", count: max(0, 6 - text.count)) + text
  }

  private func clear() {
    if statusLine != nil, !Prompt.isAsking { control(Terminal.eraseLine, STDERR_FILENO) }
  }

  private func redraw() {
    guard let statusLine, !Prompt.isAsking else { return }
    let columns = Terminal.columns(of: STDERR_FILENO)
    write(statusLine.rendered(after: "[\(elapsed)] ", columns: columns), to: STDERR_FILENO)
  }

  private func hasColors(_ descriptor: Int32) -> Bool {
    isatty(descriptor) == 1 && PlanColors.areWanted(ProcessInfo.processInfo.environment)
  }

  /// Writes text; all output passes through here, including untrusted text from hosts and APIs.
  private func write(_ text: String, to descriptor: Int32, isGood: Bool? = nil) {
    if let isGood, hasColors(descriptor) {
      return control(PlanColors.paint(text, isGood: isGood), descriptor)
    }
    control(TerminalText.escape(text, keepingLines: true), descriptor)
  }

  /// Writes text without escaping terminal control sequences.
  ///
  /// Write errors are not thrown, because an unwritable log must not abort a run in the middle of
  /// its changes.
  private func control(_ text: String, _ descriptor: Int32) {
    do { try Terminal.write(text, to: descriptor) } catch {
      if descriptor == STDOUT_FILENO { outputError = error }
    }
  }
}

/// `1 host`, `2 hosts`.
func counted(_ count: Int, _ noun: String) -> String {
  "\(count) \(noun)\(count == 1 ? "" : "s")"
}

/// The format of results.
enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
  case text
  case json
}

/// Returns `value` as JSON with sorted keys, so that equal values give equal text.
func jsonText(_ value: some Encodable) throws -> String {
  let encoder = JSONEncoder()
  encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
  return String(decoding: try encoder.encode(value), as: UTF8.self)
}
