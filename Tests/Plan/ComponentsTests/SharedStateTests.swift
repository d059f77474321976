// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Components

@Suite("The operators' shared state on a host", .needsLinux) struct SharedStateTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func run(_ script: String) async throws -> Command.Result {
    try await Command.run("sh", "-c", here(script))
  }

  /// The script with the test's own directory.
  private func here(_ script: String) -> String {
    script.replacing("/var/lib/kubewright/shared", with: scratch.path)
      .replacing("/run/kubewright-operator", with: scratch.path + "/run")
  }

  /// Uploads `text`, and makes it the version after `previous`.
  private func store(_ text: String, after previous: Int) async throws -> Int32 {
    let upload = SharedStateScripts.upload(of: Digest(of: text))
    try scratch.write(text, to: String(upload.split(separator: "/").last ?? ""))
    return try await run(SharedStateScripts.commit(upload, as: previous + 1, after: previous))
      .exitCode
  }

  @Test("of two operators who store the same version, the first wins")
  func conflict() async throws {
    #expect(try await store("one", after: 0) == 0)
    #expect(try await store("two", after: 1) == 0)
    #expect(try await store("late", after: 1) == SharedStateScripts.conflictExitCode)
    #expect(try await run(SharedStateScripts.version).output == "2\n")
    // "two" in Base64.
    #expect(try await run(SharedStateScripts.content(of: 2)).output == "dHdv\n")
    #expect(try await Command.run("ls", scratch.path).output == "2.age\nversion\n")
  }

  @Test("only one operator has the cluster, until the connection ends")
  func oneOperator() async throws {
    try scratch.write(here(SharedStateScripts.hold(for: "alice")), to: "alice.sh")
    try scratch.write(here(SharedStateScripts.hold(for: "bob")), to: "bob.sh")
    let result = try await run(
      """
      cd /var/lib/kubewright/shared
      mkfifo connection
      sh alice.sh >connection &
      exec 3<connection
      read -r first _ <&3; echo "$first"
      sh bob.sh; echo "exit $?"
      exec 3<&-
      wait $!
      sh bob.sh | { read -r second _; echo "bob: $second"; }
      """
    )
    #expect(result.output == "held\nalice\nexit 75\nbob: held\n")
  }

  @Test("a run takes over its own lock, whose script ends and leaves the new one alone")
  func takeover() async throws {
    let script = here(SharedStateScripts.hold(for: "alice", after: "@@")).replacing(
      "@@",
      with: "\"$1\""
    )
    try scratch.write(script, to: "hold.sh")
    let result = try await run(
      """
      cd /var/lib/kubewright/shared
      mkfifo old new
      sh hold.sh >old &
      first=$!
      exec 3<old; read -r _ ticket _ <&3
      sh hold.sh "$ticket" >new &
      exec 4<new; read -r word _ <&4; echo "$word"
      [ "$word" = held ] || exit
      wait $first
      sh hold.sh "$ticket" | head -n 1
      [ ! -L lock ] || echo "locked for earlier programs"
      """
    )
    #expect(result.output == "held\nalice\nlocked for earlier programs\n")
  }
}
