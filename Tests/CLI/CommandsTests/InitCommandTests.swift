// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import TestTraits
import Testing
import Transport
import Values

#if os(Linux)
/// `kubewright init HOST…` against real sshd servers.
@Suite(.needsRoot) struct InitCommandTests {
  /// A server whose sessions see a machine of their own: its name, ID, address and routes.
  private struct Host {
    let server: SSHServer
    let alias: String
    var files: Scratch { server.scratch }

    /// `shell` runs the commands of sessions.
    init(_ number: Int, in directory: Scratch, shell: String = "sh", _ option: String = "")
      async throws
    {
      let id = try directory.write(String(repeating: "\(number)", count: 32), to: "id-\(number)")
      let machine = try directory.write(
        """
        set -e
        echo ubuntu >/proc/sys/kernel/hostname
        [ ! -e /etc/machine-id ] || mount --bind \(id) /etc/machine-id
        ip link add eth0 up type veth peer name other
        ip link set other up
        ip address add 192.0.2.1\(number)/24 dev eth0
        ip route add default via 192.0.2.1
        ip route add 10.244.\(number).0/24 via 192.0.2.2 table 52
        exec \(shell) -c "$SSH_ORIGINAL_COMMAND"
        """,
        to: "machine-\(number)"
      )
      server = try await SSHServer("ForceCommand unshare --net --uts --mount sh \(machine)", option)
      alias = "alias-\(number)"
    }

    var argument: String { "root@127.0.0.1:\(server.port)" }

    func known(_ key: String = "host") throws -> String {
      "[127.0.0.1]:\(server.port) \(try server.publicKey(key))\n"
    }

    /// The host key as a spec has it, without its comment.
    func key() throws -> String {
      try server.publicKey("host").split(separator: " ").prefix(2).joined(separator: " ")
    }
  }

  private let kubewright: CLIRunner

  init() throws { kubewright = try CLIRunner() }

  /// Writes the file `config` with an alias for each host, and its known_hosts.
  private func configure(_ hosts: [Host], known: String) throws {
    let file = try kubewright.directory.write(known, to: "known hosts")
    let aliases = hosts.map {
      "Host \($0.alias)\nHostName 127.0.0.1\nPort \($0.server.port)\n"
        + "IdentityFile \($0.files.path)/login\n"
    }
    try kubewright.directory.write(
      aliases.joined() + "Host *\nUser root\nUserKnownHostsFile \"\(file)\"\nIdentityAgent none\n"
        + "GlobalKnownHostsFile /dev/null\nStrictHostKeyChecking no\n",
      to: "config"
    )
  }

  private func written(_ file: String = "cluster.yaml") throws -> ClusterSpec {
    try #require(SpecReader.read(text: try kubewright.directory.text(of: file), file: file).spec)
  }

  private func expectRefusal(_ outcome: CLIRunner.Outcome, _ message: String, code: Int32 = 1) {
    #expect(outcome.code == code)
    #expect(outcome.errors.contains(message), "\(outcome.errors)")
    #expect((try? kubewright.directory.text(of: "cluster.yaml")) == nil)
  }

  @Test func itDescribesThreeHostsWithOneName() async throws {
    var hosts: [Host] = []
    for number in 1...3 { hosts.append(try await Host(number, in: kubewright.directory)) }
    try configure(hosts, known: try hosts.map { try $0.known() }.joined())
    // Ubuntu's ssh hashes the names.
    try await Command.run("ssh-keygen", "-H", "-f", "\(kubewright.directory.path)/known hosts")
    // The shell makes this for `> cluster.yaml`.
    try kubewright.directory.write("", to: "cluster.yaml")
    let outcome = try await kubewright(
      "init",
      "--ssh-config",
      "config",
      "alias-1",
      "root@alias-2",
      "alias-3"
    )
    try #require(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.isEmpty)
    let spec = try written()
    #expect(spec.hosts.map(\.name) == hosts.map(\.alias))
    #expect(spec.hosts.map(\.nodeIP.description) == ["192.0.2.11", "192.0.2.12", "192.0.2.13"])
    #expect(spec.hosts.map { $0.ssh?.hostKey } == (try hosts.map { try $0.key() }))
    #expect(spec.hosts.map { $0.ssh?.user } == [nil, "root", nil])
    #expect(spec.hosts(with: .etcd).count == 3)
    #expect(spec.network.podCIDR == CIDR("10.245.0.0/16"))
    #expect(spec.controlPlane.podSecurity == .baseline)

    let again = try await kubewright("init", "--ssh-config", "config", "alias-1")
    #expect(again.code == 2 && again.errors.contains("cluster.yaml exists already"))
    #expect(try written() == spec)
  }

  @Test func itKeepsThePortTheKeyFileAndTheJumpHost() async throws {
    let host = try await Host(1, in: kubewright.directory)
    let jump = try await Host(2, in: kubewright.directory)
    try configure([jump], known: try jump.known() + host.known())
    try kubewright.directory.write(try host.files.text(of: "login"), to: "key")
    let outcome = try await kubewright(
      "init",
      "--ssh-config",
      "config",
      "-i",
      "key",
      "-J",
      jump.alias,
      "-f",
      "other.yaml",
      "--name",
      "mine",
      "--kubernetes",
      "v1.34.3",
      host.argument
    )
    try #require(outcome.code == 0, "\(outcome.errors)")
    let spec = try written("other.yaml")
    #expect(spec.name == "mine" && spec.kubernetes.version == KubernetesVersion(1, 34, 3))
    #expect(
      spec.hosts.map(\.ssh) == [
        SSHSpec(
          address: "127.0.0.1",
          port: host.server.port,
          user: "root",
          identityFile: "key",
          hostKey: try host.key(),
          jump: jump.alias
        )
      ]
    )
    #expect(jump.server.connections == 1)
    #expect(
      spec.hosts[0].source(of: ["ssh", "identityFile"]) == "spec.hostDefaults.ssh.identityFile"
    )
    #expect(spec.pki.hostHours == 43_800)
    #expect(try !kubewright.directory.text(of: "other.yaml").contains("hostHours"))
    #expect(try kubewright.directory.text(of: ".gitignore").hasSuffix("\n/key\n"))
  }

  @Test func aHostWithACertificateStaysWithKnownHosts() async throws {
    let directory = kubewright.directory.path
    for key in ["ca", "signed"] {
      try await Command.run(
        "ssh-keygen",
        "-q",
        "-t",
        "ecdsa",
        "-N",
        "",
        "-f",
        "\(directory)/\(key)"
      )
    }
    try await Command.run(
      "ssh-keygen",
      "-s",
      "\(directory)/ca",
      "-I",
      "a",
      "-h",
      "-n",
      "127.0.0.1",
      "\(directory)/signed.pub"
    )
    let host = try await Host(
      1,
      in: kubewright.directory,
      "HostKey \(directory)/signed\nHostCertificate \(directory)/signed-cert.pub"
    )
    try configure([host], known: "@cert-authority * \(try kubewright.directory.text(of: "ca.pub"))")
    let outcome = try await kubewright("init", "--ssh-config", "config", host.alias)
    try #require(outcome.code == 0, "\(outcome.errors)")
    #expect(try written().hosts.map(\.ssh) == [SSHSpec(address: host.alias)])
    #expect(outcome.errors.contains("has no ssh.hostKey"))
  }

  /// The configuration tells ssh to accept any key.
  @Test(arguments: [
    (nil, "does not know the key of 1 host"), ("other-host", "does not match the known one"),
  ])
  func aHostKeyIsNeverTrustedBlindly(known: String?, message: String) async throws {
    let host = try await Host(1, in: kubewright.directory)
    try configure([host], known: try known.map(host.known) ?? "")
    expectRefusal(try await kubewright("init", "--ssh-config", "config", host.alias), message)
    #expect(host.server.connections == 0)
  }

  /// Runs `init` on a terminal, where the user types `answers`.
  private func typing(_ answers: String, _ words: String) async throws -> String {
    let command: String = "\(CLIRunner.path) init --kubernetes v1.34.3 --ssh-config config \(words)"
    let script: String = #"cd "$0" && printf "$1" | script -qec "$2" /dev/null"#
    return try await Command.run("sh", "-c", script, kubewright.directory.path, answers, command)
      .output
  }

  @Test(arguments: [true, false])
  func unknownKeysAreShownAndRecordedOnYes(agrees: Bool) async throws {
    var hosts: [Host] = []
    for number in 1...3 { hosts.append(try await Host(number, in: kubewright.directory)) }
    let before: String = String(try hosts[0].known().dropLast())
    try configure(hosts, known: before)
    let config: String = try kubewright.directory.text(of: "config")
    try kubewright.directory.write(
      "Host alias-2\nHashKnownHosts yes\nHost alias-3\nHostKeyAlias third\n" + config,
      to: "config"
    )
    let screen: String = try await typing(agrees ? "y\n" : "n\n", "alias-1 alias-2 alias-3")
    #expect(screen.ranges(of: "[y/N]").count == 1, "\(screen)")
    let shown: [Bool] = try hosts.map {
      screen.contains(try #require(HostKeyRule.fingerprint(ofKey: try $0.key())))
    }
    #expect(shown == [false, true, true], "\(screen)")
    let known: String = try kubewright.directory.text(of: "known hosts")
    guard agrees else {
      #expect(known == before && hosts.allSatisfy { $0.server.connections == 0 })
      return
    }
    #expect(known.hasPrefix("\(before)\n|1|") && known.split(separator: "\n").count == 3)
    #expect(known.hasSuffix(" \(try hosts[1].key())\nthird \(try hosts[2].key())\n"))
    #expect(try written().hosts.map { $0.ssh?.hostKey } == (try hosts.map { try $0.key() }))
  }

  @Test(arguments: [("n\n", 0), ("y\nn\n", 1), ("y\ny\n", 2)])
  func aJumpHostIsConfirmedBeforeItsLogin(answers: String, recorded: Int) async throws {
    let host: Host = try await Host(1, in: kubewright.directory)
    let jump: Host = try await Host(2, in: kubewright.directory)
    try configure([host, jump], known: "")
    let screen: String = try await typing(answers, "-J alias-2 alias-1")
    let lines: [String] = try [jump, host].map { "[127.0.0.1]:\($0.server.port) \(try $0.key())\n" }
    let known: String = try kubewright.directory.text(of: "known hosts")
    #expect(known == lines.prefix(recorded).joined(), "\(screen)")
    #expect((jump.server.connections > 0) == (recorded > 0))
    #expect(screen.contains("wrote cluster.yaml") == (recorded == 2), "\(screen)")
  }

  /// The previous key is in the second file, so only ssh itself notices the change.
  @Test(arguments: ["ed25519", "ecdsa"])
  func aChangedKeyIsNotOffered(type: String) async throws {
    let host: Host = try await Host(1, in: kubewright.directory)
    let path: String = kubewright.directory.path
    try await Command.run("ssh-keygen", "-q", "-t", type, "-N", "", "-f", "\(path)/old")
    let old: String = try kubewright.directory.text(of: "old.pub")
    try configure([host], known: "[127.0.0.1]:\(host.server.port) \(old)")
    let config: String = try kubewright.directory.text(of: "config")
    try kubewright.directory.write(
      "UserKnownHostsFile \(path)/first \"\(path)/known hosts\"\n" + config,
      to: "config"
    )
    let screen: String = try await typing("", host.alias)
    #expect(screen.contains("does not match") && !screen.contains("[y/N]"), "\(screen)")
    #expect(host.server.connections == 0)
  }

  @Test func aMachineWithTwoNamesIsRejected() async throws {
    let host = try await Host(1, in: kubewright.directory)
    try configure([host], known: try host.known())
    expectRefusal(
      try await kubewright("init", "--ssh-config", "config", "alias-1", "root@alias-1"),
      "root@alias-1: is the same machine as alias-1"
    )
  }

  @Test func allHostsThatFailAreReported() async throws {
    let good = try await Host(1, in: kubewright.directory)
    let bin = "\(good.files.path)/bin"
    try await Command.run("install", "-D", "-t", bin, "/bin/sh", "/usr/bin/id")
    let withoutSudo = try await Host(
      2,
      in: kubewright.directory,
      shell: "setpriv --reuid 65534 env PATH=\(bin) sh"
    )
    let refusing = try await Host(3, in: kubewright.directory, "DenyUsers root")
    let hosts = [good, withoutSudo, refusing]
    try configure(hosts, known: try hosts.map { try $0.known() }.joined())
    let unused = try ReservedPort()
    defer { withExtendedLifetime(unused) {} }
    let closed = "127.0.0.1:\(unused.number)"
    let outcome = try await kubewright(
      "init",
      "--ssh-config",
      "config",
      "alias-1",
      "alias-2",
      "alias-3",
      closed
    )
    expectRefusal(outcome, "alias-2: the user is not root, and the host has no sudo")
    #expect(outcome.errors.contains("alias-3: "))
    #expect(outcome.errors.contains("refuses the connection"))
    #expect(outcome.errors.contains("cluster.yaml was not written"))
    #expect(!outcome.errors.contains("alias-1: "))
    withExtendedLifetime(hosts) {}
  }

  @Test(arguments: [
    ("127.0.0.1:0", "--name=a", "is not a host"), ("127.0.0.1", "127.0.0.1", "is named twice"),
    ("127.0.0.1", "--name=A", "is not a name"), ("127.0.0.1", "--jump=a b", "jump hosts"),
    ("127.0.0.1", "--kubernetes=1.34", "is not a version"),
    ("127.0.0.1", "--example=single-host", "cannot be combined"),
    ("--name=a", "--file=b", "name the hosts"),
  ])
  func wrongUsageIsRejected(first: String, second: String, message: String) async throws {
    expectRefusal(try await kubewright("init", first, second), message, code: 64)
  }
}
#endif
