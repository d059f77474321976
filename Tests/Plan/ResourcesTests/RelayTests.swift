// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// A real sshd serves binaries to a real sftp, on the loopback interface of a sandbox.
@Suite(.needsRoot) struct RelayTests {
  private static let address = IPAddress(raw: 0x7f00_0001)
  private static let binary = Binary(
    path: "/opt/a",
    digest: Digest(of: "a"),
    size: 1,
    source: "a",
    reason: "a test needs it"
  )
  private static let cached = HostScript.cachePath(binary.digest)
  private static let received = "/var/other/cache/\(binary.digest)"

  /// Runs `commands` while a relay serves `content`, then ends the relay's connection.
  ///
  /// They can call `receive`, and have the keys in `$SERVER` and `$CLIENT`.
  private func run(
    _ commands: String,
    serving content: String = "a",
    in sandbox: Sandbox
  ) async throws -> Command.Result {
    // Another server has the first port.
    let ports = 2221...2223
    let relay = try #require(
      BinaryRelay(line: "relay SERVER CLIENT 2222", address: Self.address, ports: ports)
    )
    let receive = relay.receive([Self.binary])
      .replacing(" SERVER CLIENT ", with: " $SERVER $CLIENT ")
      .replacing(HostScript.stateDirectory, with: "/var/other")
    try sandbox.write(content, to: Self.cached, mode: 0o600)
    try sandbox.write("secret", to: "\(HostScript.stateDirectory)/cache/other", mode: 0o600)
    let pam = ["auth", "account", "session"].map { "\($0) required pam_permit.so\n" }
    try sandbox.write(pam.joined(), to: "/etc/pam.d/sshd")
    return try await sandbox.run(
      """
      PATH=$PATH:/usr/sbin:/usr/bin
      ip link set lo up
      mkdir /run/sshd
      echo 'sshd:x:100:65534::/run/sshd:/bin/false' >>/etc/passwd
      ssh-keygen -q -t ecdsa -N '' -f /tmp/other
      /usr/sbin/sshd -f /dev/null -h /tmp/other -p 2221 -o PidFile=/tmp/other.pid
      until [ -s /tmp/other.pid ]; do sleep 0.1; done
      receive() (\(receive))
      (\(BinaryRelay.serve([Self.binary], at: Self.address, ports: ports))) </dev/null | {
        while read -r _ SERVER CLIENT _ && [ -z "$CLIENT" ]; do :; done
        { \(commands); } </dev/null
      }
      kill $(cat /tmp/other.pid)
      ls /run | grep relay
      """
    )
  }

  @Test(arguments: Userland.allCases) func aFileArrivesAndNoKeyStays(_ userland: Userland)
    async throws
  {
    let sandbox = try await Sandbox(userland)
    let result = try await run("receive", in: sandbox)
    #expect(result.output == "\(Self.binary.digest)\n", "\(result.error)")
    #expect(sandbox.text(of: Self.received) == "a")
  }

  @Test(arguments: [1, 100_000]) func anotherContentIsRefused(size: Int) async throws {
    let sandbox = try await Sandbox()
    let content = String(repeating: "b", count: size)
    let result = try await run("receive; ls /var/other/cache", serving: content, in: sandbox)
    #expect(result.output.isEmpty && result.error.contains("another digest"), "\(result.error)")
  }

  @Test(arguments: [
    ("SERVER=$(cut -d ' ' -f 2 /tmp/key.pub)", "Host key verification failed"),
    ("CLIENT=$(base64 -w 0 /tmp/key)", "Permission denied"),
  ])
  func otherKeysAreRefused(change: String, error: String) async throws {
    let commands = "ssh-keygen -q -t ecdsa -N '' -f /tmp/key; \(change); receive"
    let result = try await run(commands, in: Sandbox())
    #expect(result.output.isEmpty && result.error.contains(error), "\(result.error)")
  }

  @Test func aTransferThatHangsEnds() async throws {
    // A stopped server accepts connections, but does not answer.
    let commands = """
      kill -STOP $(cat /run/kubewright-relay.*/pid)
      sleep() { :; }
      receive
      """
    let result = try await run(commands, in: Sandbox())
    #expect(result.output.isEmpty && result.error.contains("100 kB/s"), "\(result.error)")
  }

  @Test func theKeyAllowsNothingElse() async throws {
    let commands = """
      umask 077
      echo "$CLIENT" | base64 -d >/tmp/key
      options='-i /tmp/key -o Port=2222 -o StrictHostKeyChecking=no -o BatchMode=yes'
      try() { echo "$2" | sftp $options -b - "$1@127.0.0.1" >&2 && echo "$*"; }
      try nobody 'get /\(Self.binary.digest) /tmp/a'
      try root 'pwd'
      try nobody 'get /other /tmp/a'
      try nobody 'get ../../../../etc/passwd /tmp/a'
      try nobody 'put /etc/passwd /a'
      ssh $options nobody@127.0.0.1 id | grep uid
      ssh $options -W 127.0.0.1:2222 nobody@127.0.0.1
      """
    let result = try await run(commands, in: Sandbox())
    #expect(result.output == "nobody get /\(Self.binary.digest) /tmp/a\n", "\(result.error)")
  }

  @Test(arguments: [
    "", "relay a 1", "other a b 1", "relay a $(id) 1", "relay a\rb c 1", "relay a b c",
    "relay a b 22",
  ])
  func otherLinesAreIgnored(line: String) {
    #expect(BinaryRelay(line: line, address: Self.address, ports: 1...2) == nil)
  }
}
