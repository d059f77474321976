// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Transport

@Suite(.needsRoot, .needsPackages)
struct HostKeyTests {
  private static func fingerprint(of key: String) async throws -> String {
    String(try await Command.run("ssh-keygen", "-lf", key).output.split(separator: " ")[1])
  }

  /// Returns the failure of a login, or nil.
  private static func login(_ destination: SSHDestination) async throws -> Failure? {
    let transport = OpenSSHTransport(host: "h1", destination: destination) { _ in nil }
    var result: Failure?
    do {
      #expect(
        try await transport.run(script: "echo in", deadline: .seconds(120)) { _ in }.standardOutput
          == "in\n"
      )
    } catch let failure as Failure {
      result = failure
    }
    await transport.close()
    return result
  }

  @Test func theKeyInAnErrorIsAValueOfHostKey() async throws {
    let server = try await SSHServer()
    let why = try #require(try await Self.login(server.destination(known: .nothing))?.why)
    let shown = why.split(separator: " ").suffix(2).joined(separator: " ")
    #expect(try await Self.login(server.destination(known: .another, hostKey: shown)) == nil)
  }

  @Test func anotherFingerprintGetsNoLogin() async throws {
    let server = try await SSHServer()
    let other = try await Self.fingerprint(of: "\(server.scratch.path)/other-host.pub")
    let failure = try await Self.login(server.destination(hostKey: other))
    #expect(failure?.what.contains("is not the one in ssh.hostKey") == true)
    #expect(server.connections == 0)
  }

  @Test func aFingerprintMayBeThatOfAnyKey() async throws {
    let keys = try Scratch()
    try await Command.run("ssh-keygen", "-q", "-t", "ecdsa", "-N", "", "-f", "\(keys.path)/k")
    let server = try await SSHServer("HostKey \(keys.path)/k")
    let fingerprint = try await Self.fingerprint(of: "\(keys.path)/k.pub")
    #expect(try await Self.login(server.destination(known: .nothing, hostKey: fingerprint)) == nil)
  }

  @Test func theFirstKeyIsReadWithoutALogin() async throws {
    let server = try await SSHServer()
    let destination = try server.destination(known: .another, hostKey: "accept-new")
    let transport = OpenSSHTransport(host: "h1", destination: destination) { _ in nil }
    #expect(
      try await transport.pinnedHostKey() == HostKeyRule(server.publicKey("host"))?.description
    )
    #expect(server.connections == 0)
    await transport.close()
  }

  @Test func aJumpHostIsNotTrustedOnFirstUse() async throws {
    let server = try await SSHServer()
    let jump = "root@localhost:\(server.port)"
    let failure = try await Self.login(
      server.destination(known: .nothing, hostKey: "accept-new", jump: jump)
    )
    #expect(failure?.what.contains("the jump host") == true)
  }

  @Test(arguments: [
    ("127.0.0.1", "ca", true), ("other.example", "ca", false), ("127.0.0.1", "host", false),
  ])
  func aCertificateNeedsItsAuthorityAndItsName(principal: String, trusted: String, works: Bool)
    async throws
  {
    let keys = try Scratch()
    for name in ["ca", "host"] {
      try await Command.run(
        "ssh-keygen",
        "-q",
        "-t",
        "ecdsa",
        "-N",
        "",
        "-f",
        "\(keys.path)/\(name)"
      )
    }
    try await Command.run(
      "ssh-keygen",
      "-s",
      "\(keys.path)/ca",
      "-h",
      "-I",
      "h",
      "-n",
      principal,
      "\(keys.path)/host.pub"
    )
    let server = try await SSHServer(
      "HostKey \(keys.path)/host",
      "HostCertificate \(keys.path)/host-cert.pub"
    )
    let rule = "@cert-authority " + (try keys.text(of: "\(trusted).pub")).trimmed
    let failure = try await Self.login(server.destination(known: .nothing, hostKey: rule))
    #expect((failure == nil) == works, "\(String(describing: failure))")
    #expect(server.connections == (works ? 1 : 0))
  }
}
