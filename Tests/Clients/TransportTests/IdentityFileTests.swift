// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Transport
import Values

@Suite("SSH keys as people save them", .needsRoot) struct IdentityFileTests {
  private static let changes: [String: @Sendable (String) -> String] = [
    "Windows line endings": { $0.replacing("\n", with: "\r\n") },
    "byte order mark": { "\u{FEFF}" + $0 },
    "not ASCII": { $0.map { "\($0)\0" }.joined() },
    "does not end with a line break": { String($0.dropLast()) },
    "indented": { " " + $0.replacing("\n", with: "\n ") },
    "it is truncated": { String($0.prefix(200)) },
    "PuTTY": { _ in "PuTTY-User-Key-File-3: ssh-ed25519\n" },
    "encrypted with SOPS": { _ in #"{"data": "ENC[AES256_GCM,]", "sops": {"lastmodified": ""}}"# },
    "contains no key": { _ in "hello\n" },
  ]

  @Test(arguments: changes.keys.sorted())
  func aRefusedLoginNamesTheCause(cause: String) async throws {
    let server = try await SSHServer()
    let change = try #require(Self.changes[cause])
    let path = try server.scratch.write(change(try server.scratch.text(of: "login")), to: "saved")
    #expect(IdentityFile(path).fault?.why?.contains(cause) == true)
    let transport = OpenSSHTransport(
      host: "h1",
      destination: try server.destination(identity: "saved"),
      askPassword: { _ in nil }
    )
    let failure = await #expect(throws: Failure.self) {
      try await transport.run(script: "true", deadline: .seconds(120)) { _ in }
    }
    await transport.close()
    #expect(failure?.what == "ssh cannot load ssh.identityFile \(path)")
    #expect(failure?.why?.contains(cause) == true)
    withExtendedLifetime(server) {}
  }

  @Test func onlyPrivateKeysMustBePrivate() async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    try await Command.run("ssh-keygen", "-qt", "ed25519", "-N", "secret", "-f", "\(scratch.path)/a")
    #expect(IdentityFile("\(scratch.path)/a").fault == nil)
    #expect(IdentityFile("\(scratch.path)/a.pub").fault == nil)
    let shared = try scratch.write(try scratch.text(of: "a"), to: "b", mode: 0o644)
    #expect(IdentityFile(shared).fault?.remedy?.contains("chmod 600") == true)
  }
}
