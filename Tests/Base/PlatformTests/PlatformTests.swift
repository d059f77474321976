// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TestSupport
import TestTraits
import Testing
import Values

@Suite("Files, locks and commands of this machine") struct PlatformTests {
  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
  }

  private func mode(_ name: String) -> mode_t {
    var status = stat()
    return lstat("\(scratch.path)/\(name)", &status) == 0 ? status.st_mode : 0
  }

  @Test("files are replaced whole, and links are not followed", arguments: [1, 20])
  func files(_ count: Int) throws {
    try scratch.write("kept", to: "target")
    symlink("target", "\(scratch.path)/0")
    let files = (0..<count).map {
      (path: "\(scratch.path)/\($0)", bytes: Array("new \($0)".utf8), mode: FileMode(0o640))
    }
    try AtomicFile.write(files)
    #expect(try scratch.text(of: "target") == "kept")
    for number in 0..<count {
      #expect(mode("\(number)") == S_IFREG | 0o640)
      #expect(try scratch.text(of: "\(number)") == "new \(number)")
    }
  }

  @Test("if one file cannot be written, all are unchanged and nothing is left over")
  func failure() throws {
    try scratch.write("old", to: "a")
    let failure = #expect(throws: Failure.self) {
      try AtomicFile.write([
        ("\(scratch.path)/a", [1], 0o600), ("\(scratch.path)/missing/b", [2], 0o600),
      ])
    }
    #expect(failure?.what == "cannot write \(scratch.path)/missing/b")
    #expect(try scratch.text(of: "a") == "old")
    #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path) == ["a"])
  }

  @Test func `a lock has one holder, and is free after it`() throws {
    let path = "\(scratch.path)/lock"
    var first = try FileLock(path)
    #expect(first != nil)
    #expect(try FileLock(path) == nil)
    first = nil
    #expect(try FileLock(path) != nil)
  }

  @Test(.needsLinux) func `the limit of open files rises`() async {
    // In a child process, because all tests share the limit.
    await #expect(processExitsWith: .success) {
      try await Command.run("prlimit", "--pid", "\(getpid())", "--nofile=1024:")
      #expect(OpenFileLimit.current == 1024)
      OpenFileLimit.raise()
      #expect(OpenFileLimit.current > 1024)
    }
  }

  @Test(arguments: [(700, 1024, true), (900, 1024, false), (20, 64, true), (2000, 65536, true)])
  func `sessions need free descriptors`(descriptor: Int32, limit: Int, hasRoom: Bool) {
    #expect(OpenFileLimit.hasRoom(above: descriptor, limit: limit) == hasRoom)
  }

  @Test(
    "the kind of a path is that of a link's target",
    arguments: [
      ("folder", .directory), ("folder/file", .file), ("link", .directory), ("broken", nil),
      ("missing", nil), ("folder\0", nil),
    ] as [(String, PathKind?)]
  )
  func kinds(name: String, kind: PathKind?) throws {
    try scratch.write("", to: "folder/file")
    symlink("folder", "\(scratch.path)/link")
    symlink("missing", "\(scratch.path)/broken")
    #expect(PathKind(at: "\(scratch.path)/\(name)") == kind)
  }

  @Test func `commands are told to pack no attributes of macOS`() async throws {
    #expect(try await LocalCommand("printenv", "COPYFILE_DISABLE").outcome().output == "1\n")
  }

  @Test func `a command gets its input, environment and directory`() async throws {
    let script = "cat; echo $A ${HOME-none}; pwd -P; echo why >&2; echo taken >&2; exit 3"
    let command = LocalCommand(
      ["sh", "-c", script],
      environment: ["A": "b", "HOME": nil],
      directory: "/"
    )
    let outcome = try await command.outcome(input: "in\n") { $0 == "taken" }
    #expect(outcome.exitCode == 3)
    #expect(outcome.output == "in\nb none\n/\n")
    #expect(outcome.error == "why")
    #expect(try await LocalCommand("sh", "-c", "kill -9 $$").outcome().exitCode == 137)
  }

  @Test func `a cancelled command ends`() async throws {
    let (processes, announce) = AsyncStream.makeStream(of: pid_t.self)
    let run = Task {
      try await LocalCommand("sh", "-c", "echo $$ >&2; exec sleep 600").outcome { line in
        announce.yield(pid_t(line) ?? 0)
        return true
      }
    }
    let process = try #require(await processes.first { _ in true })
    run.cancel()
    await #expect(throws: CancellationError.self) { try await run.value }
    #expect(kill(process, 0) != 0)
  }

  @Test func `a deadline cancels what takes longer`() async throws {
    #expect(try await withDeadline(.zero) { try await waitForCancellation() } == nil)
    #expect(try await withDeadline(.seconds(600)) { 1 } == 1)
  }
}
