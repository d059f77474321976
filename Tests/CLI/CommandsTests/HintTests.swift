// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import Testing

@Suite struct HintTests {
  static let hints: [(String, String)] = [
    ("up --host a", "`kubewright plan --host NAME` shows one host's changes"),
    ("up --test", "Unknown option '--test'"), ("reset --keys", "Unknown option '--keys'"),
    ("reset --force", "Unknown option '--force'"), ("reset --format", "Unknown option '--format'"),
    ("up --verify", "Unknown option '--verify'"), ("up --yse", "Did you mean '--yes'?"),
    ("up --verbos", "Did you mean '--verbose'?"), ("up --auto-approve", "pass --yes"),
    ("certs renew -auto-approve", "pass --yes"),
    ("plan --auto-approve", "Unknown option '--auto-approve'"),
    ("plan -out a", "`kubewright plan --save FILE`"),
    ("plan -out=a", "`kubewright plan --save FILE`"),
    ("rollback", "see `kubewright restore --help`"), ("stauts", "did you mean 'status'?"),
    ("certs check-expiration", "did you mean 'certs list'?"),
    ("etcd membres", "did you mean 'etcd members'?"),
    ("certs delete", "see `kubewright certs --help`"),
  ]

  @Test(arguments: hints)
  func `wrong usage gets a related hint or none`(words: String, ending: String) async throws {
    let directory: Scratch = try Scratch()
    defer { withExtendedLifetime(directory) {} }
    let command: [String] = ["sh", "-c", "\"$0\" \(words)", CLIRunner.path]
    let outcome: LocalCommand.Outcome = try await LocalCommand(command, directory: directory.path)
      .outcome()
    let first: String = String(outcome.error.prefix { $0 != "\n" })
    #expect(outcome.exitCode == 64)
    #expect(first.hasSuffix(ending))
  }
}
