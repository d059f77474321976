// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Essentials
import Platform
import TestSupport
import TestTraits
import Testing
import Values

@Suite("Files encrypted with a passphrase", .needsPackages) struct EncryptedFileTests {
  private static let passphrase = Sensitive("correct horse battery staple")

  /// A key that is found quickly.
  private static func key() throws -> EncryptedFile.Key {
    try EncryptedFile.Key(passphrase: passphrase, work: 8)
  }

  /// A chunk has 65536 bytes.
  @Test(arguments: [0, 1, 65_535, 65_536, 65_537, 200_000])
  func theContentComesBack(size: Int) throws {
    let scratch = try Scratch()
    let content = Data((0..<size).map { UInt8(truncatingIfNeeded: $0 &* 31) })
    try content.write(to: URL(filePath: "\(scratch.path)/in"))
    let file = EncryptedFile("\(scratch.path)/encrypted")
    try file.write("\(scratch.path)/in", key: Self.key())
    try file.read(to: "\(scratch.path)/out", passphrase: Self.passphrase)
    #expect(try Data(contentsOf: URL(filePath: "\(scratch.path)/out")) == content)
  }

  /// What previous releases read from "horse" with a byte order mark, and in UTF-16.
  @Test(arguments: [
    "\u{FEFF}horse", "\u{FFFD}\u{FFFD}h\0o\0r\0s\0e\0", "\u{FFFD}\u{FFFD}\0h\0o\0r\0s\0e\0",
    "\u{FFFD}\u{FFFD}\0h\0o\0r\0s\0e",
  ])
  func aPassphraseThatIncludedTheMarkStillOpens(previous: String) throws {
    let scratch = try Scratch()
    let file = EncryptedFile("\(scratch.path)/encrypted")
    let key = try EncryptedFile.Key(passphrase: Sensitive(previous), work: 8)
    try file.write(try scratch.write("content", to: "in"), key: key)
    try file.read(to: "\(scratch.path)/out", passphrase: Sensitive("horse"))
    #expect(try scratch.text(of: "out") == "content")
    let failure = #expect(throws: Failure.self) {
      try file.read(to: "\(scratch.path)/out", passphrase: Sensitive("horse "))
    }
    #expect(failure?.why?.contains("ends with a space") == true)
  }

  @Test func aWrongPassphraseOrADamagedFileIsRefused() throws {
    let scratch = try Scratch()
    try Data(repeating: 7, count: 100_000).write(to: URL(filePath: "\(scratch.path)/in"))
    let file = EncryptedFile("\(scratch.path)/encrypted")
    try file.write("\(scratch.path)/in", key: Self.key())
    func problem(_ passphrase: Sensitive = Self.passphrase) -> String? {
      do {
        try file.read(to: "\(scratch.path)/out", passphrase: passphrase)
        return nil
      } catch {
        return (error as? Failure)?.what
      }
    }
    #expect(problem() == nil)
    #expect(problem(Sensitive("wrong")) == "the passphrase is wrong")
    let whole = try Data(contentsOf: URL(filePath: file.path))
    // Without its last chunk, the rest is not complete.
    for damaged in [whole.prefix(whole.count - 40_000), whole.dropLast(), whole + Data([1])] {
      try damaged.write(to: URL(filePath: file.path))
      #expect(problem()?.hasSuffix("is damaged") == true)
    }
    try Data("age-encryption.org/v1\nrest".utf8).write(to: URL(filePath: file.path))
    #expect(problem()?.hasSuffix("is not a backup") == true)
  }

  @Test func aDirectoryIsNotReplaced() throws {
    let scratch = try Scratch()
    try scratch.write("kept", to: "backups/old")
    try scratch.write("new", to: "in")
    let file = EncryptedFile("\(scratch.path)/backups")
    #expect(throws: Failure.self) {
      try file.write("\(scratch.path)/in", key: Self.key())
    }
    #expect(try scratch.text(of: "backups/old") == "kept")
  }

  @Test func laterFilesNeedNoPassphrase() throws {
    let scratch = try Scratch()
    let files = ["one", "two"].map { EncryptedFile("\(scratch.path)/\($0)") }
    try Data([1]).write(to: URL(filePath: "\(scratch.path)/in"))
    try files[0].write("\(scratch.path)/in", key: Self.key())
    let key = try files[0].read(to: "\(scratch.path)/out", passphrase: Self.passphrase)
    try Data([2]).write(to: URL(filePath: "\(scratch.path)/in"))
    try files[1].write("\(scratch.path)/in", key: key)
    try files[1].read(to: "\(scratch.path)/out", passphrase: Self.passphrase)
    #expect(try Data(contentsOf: URL(filePath: "\(scratch.path)/out")) == Data([2]))
  }

  /// The tool that people use without Kubewright reads the passphrase from a terminal only.
  @Test func ageReadsAndWritesTheSameFormat() async throws {
    let scratch = try Scratch()
    let content = Data(repeating: 42, count: 150_000)
    try content.write(to: URL(filePath: "\(scratch.path)/in"))
    try EncryptedFile("\(scratch.path)/ours").write(
      "\(scratch.path)/in",
      passphrase: Self.passphrase
    )
    let script = """
      import os, pty, sys
      def age(*words):
        child, terminal = pty.fork()
        if child == 0: os.execvp("age", ["age", *words])
        said = b""
        while True:
          try: piece = os.read(terminal, 1000)
          except OSError: break
          if not piece: break
          said += piece
          if b"passphrase" in piece.lower(): os.write(terminal, b"\(Self.passphrase.revealText())\\n")
        if os.waitpid(child, 0)[1]: sys.exit(said.decode())
      age("--decrypt", "--output", "opened", "ours")
      age("--encrypt", "--passphrase", "--output", "theirs", "in")
      """
    let outcome = try await LocalCommand(["python3", "-c", script], directory: scratch.path)
      .outcome()
    #expect(outcome.exitCode == 0, "\(outcome.error)")
    #expect(try Data(contentsOf: URL(filePath: "\(scratch.path)/opened")) == content)
    try EncryptedFile("\(scratch.path)/theirs")
      .read(to: "\(scratch.path)/out", passphrase: Self.passphrase)
    #expect(try Data(contentsOf: URL(filePath: "\(scratch.path)/out")) == content)
  }

  @Test func aSnapshotEndsWithItsDigest() throws {
    let scratch = try Scratch()
    let path = "\(scratch.path)/etcd.db"
    let content = Array(repeating: UInt8(3), count: 3 << 20)
    let end = try #require(Hex.decode(Digest(of: content).hex.utf8))
    try Data(content + end).write(to: URL(filePath: path))
    #expect(try EtcdSnapshotFile(path).digest() == Digest(of: content + end))
    try Data(content.dropLast() + end).write(to: URL(filePath: path))
    #expect(try EtcdSnapshotFile(path).digest() == nil)
    try Data(end).write(to: URL(filePath: path))
    #expect(try EtcdSnapshotFile(path).digest() == nil)
  }
}
