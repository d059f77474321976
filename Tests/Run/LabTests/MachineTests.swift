// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Lab

@Suite(.needsLinux, .needsPackages) struct MachineTests {
  private static let text = """
    apiVersion: kubewright/v1alpha1
    kind: Topology
    metadata: {name: three-hosts}
    spec:
      hosts: [{name: a, memory: 1Gi}, {name: b}, {name: c, system: sshd}]
      links: [{endpoints: ["a:eth1:10.0.0.0/31", "b:swp1"]}]
    """

  private func topology() throws -> Topology {
    try #require(Topology.read(text: Self.text, file: "t").0)
  }

  private func scripts(_ name: String, at path: String = "/lab/it's/a") throws -> MachineScripts {
    let topology = try topology()
    let names = LabNames(topology: topology.name, directory: "/lab")
    let machine = try #require(topology.machine(named: name))
    return MachineScripts(
      names: names,
      machine: machine,
      ports: LabNetwork(names: names, topology: topology).ports(of: machine),
      gateway: topology.operatorAddress,
      directory: MachineDirectory(path: path)
    )
  }

  @Test func namesAreShortAndUnique() {
    let one = LabNames(topology: "three-hosts", directory: "/a")
    let two = LabNames(topology: "three-hosts", directory: "/b")
    #expect(one.lab.hasPrefix("kwl-three-") && one.lab.utf8.count <= 15)
    #expect(one.lab != two.lab)
    #expect(LabNames(topology: "a-b--c", directory: "/").lab.hasPrefix("kwl-a-b-"))
    let longest = String(repeating: "x", count: NameRules.longestHost)
    #expect(one.machine(longest).utf8.count <= 64)
    #expect(one.hardwareAddress("a", "eth0") != one.hardwareAddress("a", "eth1"))
    #expect(one.hardwareAddress("a", "eth0") == one.hardwareAddress("a", "eth0"))
    #expect(one.hardwareAddress("a", "eth0").utf8.count == 17)
  }

  @Test func endsOfALinkShareABridge() throws {
    let topology = try topology()
    let fabric = LabNetwork(
      names: LabNames(topology: topology.name, directory: "/lab"),
      topology: topology
    )
    let a = fabric.ports(of: topology.machines[0])
    let b = fabric.ports(of: topology.machines[1])
    #expect(a.map(\.interface) == ["eth0", "eth1"])
    #expect(b.map(\.interface) == ["eth0", "swp1"])
    #expect(a.map(\.bridge) == ["management", "l0"])
    #expect(a.map(\.bridge) == b.map(\.bridge))
    #expect(a.map(\.address?.description) == ["172.30.77.11/24", "10.0.0.0/31"])
    #expect(Set((a + b).map(\.name)).count == 4)
    #expect(Set((a + b).map(\.hardwareAddress)).count == 4)
  }

  /// The directory's name has a quote, which the scripts have to escape.
  @Test func scriptsPassShellcheck() async throws {
    let topology = try topology()
    let scripts = try scripts("a")
    let fabric = LabNetwork(names: scripts.names, topology: topology)
    let texts = [
      scripts.start, scripts.container, fabric.setupScript,
      LabNetwork.removalScript(lab: "kwl-a-12345"),
      RootFileSystem.containerFinish, MachineSeed.systemctl, MachineSeed.ctr,
    ]
    for text in texts {
      let outcome = try await LocalCommand("shellcheck", "-s", "sh", "-").outcome(input: text)
      #expect(outcome.exitCode == 0, "\(outcome.output)")
    }
  }

  @Test func limitsMemory() throws {
    #expect(try scripts("a").start.contains("memory=1073741824\n"))
    #expect(try scripts("b").start.contains("memory=\n"))
  }

  @Test func startsInTheBackgroundAndInAScopeOfSystemd() throws {
    let plain = try scripts("a").launch(underSystemd: false).words
    #expect(plain.suffix(4) == ["setsid", "--fork", "sh", "/lab/it's/a/start"])
    let scoped = try scripts("a").launch(underSystemd: true).words
    #expect(scoped.contains("--scope") && scoped.contains("--property=Delegate=yes"))
    #expect(scoped.contains { $0.hasPrefix("--unit=kwl-three-") && $0.hasSuffix("-a") })
  }

  @Test func sshUsesOnlyTheLabsKeys() throws {
    let shell = LabShell(directory: LabDirectory("/nowhere/50% off"))
    let machine = Machine(name: "a", address: IPAddress(raw: 0x0A00_0001))
    let words = shell.command(["echo", "a b"], on: machine).words
    #expect(words.suffix(2) == ["root@10.0.0.1", "echo 'a b'"])
    #expect(words.contains("StrictHostKeyChecking=yes"))
    #expect(words.contains("UserKnownHostsFile=\"/nowhere/50%% off/known_hosts\""))
    #expect(words.prefix(3) == ["ssh", "-F", "none"])
  }

  @Test func keysOfRootFileSystemsDependOnTheRecipe() {
    let plain = RootFileSystem(userland: Userland())
    #expect(plain.key.hasPrefix("bookworm-amd64-"))
    #expect(
      plain.key
        == RootFileSystem(userland: Userland(packages: Userland.defaultPackages.reversed())).key
    )
    #expect(plain.key != RootFileSystem(userland: Userland(packages: ["frr"])).key)
    #expect(plain.key != RootFileSystem(userland: Userland(architecture: .x86)).key)
    let words = plain.command(
      target: "/t",
      archive: .init(uri: "http://m/debian", suite: "sid", components: [], keyring: "/k")
    ).words
    #expect(words.suffix(3) == ["bookworm", "/t", "http://m/debian"])
    #expect(words.contains("--keyring=/k") && words.contains("--arch=amd64"))
    // debootstrap does not know releases that are newer than itself.
    let ubuntu = RootFileSystem(userland: Userland(distribution: .ubuntu, release: "resolute"))
    #expect(
      ubuntu.command(target: "/t", archive: nil).words.suffix(4) == [
        "resolute", "/t", "", "/usr/share/debootstrap/scripts/gutsy",
      ]
    )
  }

  @Test func debootstrapGetsNoExtraPackages() throws {
    var machine = try #require(try topology().machine(named: "a"))
    let usual = machine.kind.rootFileSystem
    machine.userland.packages += ["skopeo", "curl"]
    let extended = machine.kind.rootFileSystem
    #expect(usual.additions.isEmpty && extended.additions == ["curl", "skopeo"])
    #expect(usual.key != extended.key)
    let commands = [usual, extended].map { $0.command(target: "/t", archive: nil).words }
    #expect(commands[0] == commands[1])
  }

  /// The name in /proc/PID/stat may contain any character.
  @Test func identifiesProcesses() throws {
    let fields = (3...24).map(String.init).joined(separator: " ")
    let stat = try #require(MachineProcess.stateAndStart("7 (a) b) (c) S \(fields)"))
    #expect(stat.state == "S")
    #expect(stat.start == 21)
    #expect(MachineProcess.stateAndStart("7 (a") == nil)
    #expect(MachineProcess.stateAndStart("7 (a) S 1") == nil)
    #expect(MachineProcess("12 34 abc")?.startTime == 34)
    for damaged in ["", "1 2 x", "-1 2 x", "0 1 x", "12 34", "12 x y"] {
      #expect(MachineProcess(damaged) == nil, "\(damaged)")
    }
    // With another start time, the same process ID is another process.
    let boot = try #require(Files.text("/proc/sys/kernel/random/boot_id"))
    let own = try #require(Files.text("/proc/self/stat"))
    let pid = try #require(own.split(separator: " ").first)
    let start = try #require(MachineProcess.stateAndStart(own)).start
    #expect(MachineProcess("\(pid) \(start) \(boot)")?.isAlive == true)
    #expect(MachineProcess("\(pid) \(start + 1) \(boot)")?.isAlive == false)
    #expect(MachineProcess("\(pid) \(start) 0-0")?.isAlive == false)
  }

  @Test func clusterSpecHasDNSOnlyWithItsImage() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let lab = LabContext(
      topology: try topology(),
      directory: scratch.path + "/lab",
      cache: scratch.path + "/cache",
      progress: { _ in }
    )
    for machine in lab.topology.machines {
      try MachineSeed.File(path: "etc/ssh/ssh_host_ed25519_key.pub", text: "ssh-ed25519 AAAA\n")
        .write(below: lab.directory.directory(of: machine.name).seed)
    }
    let before = try LabClusterSpec(lab: lab).text(version: "v1.20.2")
    try MachineSeed.File(path: "amd64/images/coredns.tar", text: "").write(
      below: LabImages(lab: lab).directory
    )
    let after = try LabClusterSpec(lab: lab).text(version: "v1.20.2")
    #expect(before.contains("addons: {dns: {type: none}}") && !after.contains("addons"))
  }

  @Test func clusterSpecNeedsTheHostKeys() throws {
    let lab = LabContext(
      topology: try topology(),
      directory: "/nowhere/lab",
      cache: "/nowhere/cache",
      progress: { _ in }
    )
    let failure = #expect(throws: Failure.self) {
      try LabClusterSpec(lab: lab).text(version: "v1.20.2")
    }
    #expect(failure?.kind == .state)
    #expect(failure?.remedy?.contains("lab up") == true)
  }
}
