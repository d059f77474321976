// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import Testing

@testable import Commands

/// Streams, signals and the status line.
@Suite struct TerminalTests {
  /// Runs a script in an empty directory, with the binary as `$0`.
  private func shell(_ script: String) async throws -> LocalCommand.Outcome {
    let directory = try Scratch()
    defer { withExtendedLifetime(directory) {} }
    return try await LocalCommand(["sh", "-c", script, CLIRunner.path], directory: directory.path)
      .outcome()
  }

  #if os(Linux)
  @Test(arguments: ["schema", "init", "version", "--help", "--generate-completion-script bash"])
  func aFailedWriteIsAnError(words: String) async throws {
    let outcome = try await shell("\"$0\" \(words) >/dev/full")
    #expect(outcome.exitCode == 1)
    #expect(outcome.error.contains("cannot write to standard output: No space left on device"))
  }

  /// The command cannot be cancelled: it writes to a full pipe.
  @Test func aSecondInterruptEndsAnyCommand() async throws {
    let outcome = try await shell(
      """
      mkfifo pipe && exec 3<>pipe
      dd if=/dev/zero of=pipe oflag=nonblock bs=4096 count=1024 2>/dev/null
      env --default-signal=INT "$0" schema >&3 &
      program=$!
      (
        for try in $(seq 200); do
          sleep 0.3
          # Wait until it catches SIGINT, which is the second bit.
          grep -q '^SigCgt:.*[014589cd]$' /proc/$program/status || kill -INT $program || exit
        done
        kill -KILL $program
      ) >/dev/null 2>&1 &
      wait $program
      """
    )
    #expect(outcome.exitCode == 130)
    #expect(outcome.error.contains("interrupted"))
  }

  /// A child sends the signal to the process group of Kubewright, as a terminal that closes does.
  @Test(arguments: ["HUP", "INT", "TERM", "QUIT"])
  func anIgnoredSignalEndsNeitherTheCommandNorItsChildren(name: String) async throws {
    let outcome = try await shell(
      """
      cat >ansible-inventory <<END
      #!/bin/sh
      kill -s \(name) -- "-\\$(cat "$PWD/group")" && sleep 1 && exit 7
      END
      chmod +x ansible-inventory
      printf '%s\\n' '[kube_control_plane]' a '[kube_node]' a '[etcd]' a >inventory.ini
      PATH=$PWD:$PATH https_proxy=http://127.0.0.1:1 setsid -w \\
        sh -c 'trap "" \(name); echo $$ >group; exec "$0" init --from inventory.ini' "$0"
      """
    )
    #expect(outcome.exitCode == 2)
    #expect(outcome.error.contains("ansible-inventory exited with 7"))
  }
  #endif

  @Test(arguments: ["up", "reset", "backup", "certs renew", "secrets rotate-key"])
  func theLastLineSaysThatARunFailed(words: String) async throws {
    let outcome = try await shell("\"$0\" \(words) 2>&1 | tail -n 1")
    #expect(outcome.output.hasSuffix("s] \(words) failed\n"))
  }

  @Test(arguments: [
    ("up --dry-run", "use `kubewright plan`"), ("up --dry-run=client", "use `kubewright plan`"),
  ])
  func habitsOfOtherToolsGetAHint(words: String, hint: String) async throws {
    let outcome = try await shell("\"$0\" \(words)")
    #expect(outcome.exitCode == 64)
    #expect(outcome.error.contains(hint))
  }

  @Test(arguments: [1, 2, 12, 40, 80, 200], ["a\nb\tc\r\n\u{1B}[A", "x", "幅"])
  func theStatusIsOneLineThatFits(columns: Int, text: String) {
    let line = StatusLine(
      text: String(repeating: text, count: 300),
      meter: ProgressMeter(done: 1, total: 2)
    )
    .rendered(after: "[  1.0s] ", columns: columns)
    #expect(line.unicodeScalars.reduce(0) { $0 + ($1.isASCII ? 1 : 2) } < columns)
    #expect(line.unicodeScalars.allSatisfy { $0.value >= 0x20 })
  }

  @Test(arguments: [
    (80, "> [##########----------] 50 %  sending binaries"), (40, "> 50 %  sending binaries"),
    (20, "> 50 %  sending b…"),
  ])
  func theBarGivesWayToTheText(columns: Int, line: String) {
    let status = StatusLine(text: "sending binaries", meter: ProgressMeter(done: 1, total: 2))
    #expect(status.rendered(after: "> ", columns: columns) == line)
  }

  @Test func theReasonAppearsWhenAWaitGetsLong() {
    var wait = WaitStatus()
    let start = ContinuousClock.now
    let lines = [("a", 0), ("a", 19), ("a", 20), ("b", 21)].map { what, seconds in
      wait.status(what, reason: "HTTP 500", at: start + .seconds(seconds))
    }
    #expect(lines == ["a", "a", "a: HTTP 500", "b"].map { "waiting until \($0)" })
  }

  @Test(arguments: [(1, "50 %, 11 s left"), (3, "50 %")])
  func anEstimateEndsWhenProgressStops(seconds: Int, text: String) {
    let line = StatusLine(text: "a", meter: ProgressMeter(done: 1, total: 2, elapsed: .seconds(10)))
    #expect(line.aged(at: line.updated + .seconds(seconds)).meter?.text == text)
  }
}
