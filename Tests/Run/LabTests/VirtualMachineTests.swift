// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Lab

@Suite(.needsLinux, .needsPackages) struct VirtualMachineTests {
  private func read(_ spec: String) -> (Topology?, [Diagnostic]) {
    let head = "apiVersion: kubewright/v1alpha1\nkind: Topology\nmetadata: {name: vms}\n"
    return Topology.read(text: head + "spec: \(spec)\n", file: "t")
  }

  private func scripts(_ host: String, in directory: String = "/it's") throws -> MachineScripts {
    let spec = """
      {hosts: [\(host), {name: b}], links: [{endpoints: ["a:swp1:10.0.0.0/31", "b:eth1"]}]}
      """
    let topology = try #require(read(spec).0)
    let names = LabNames(topology: topology.name, directory: "/lab")
    return MachineScripts(
      names: names,
      machine: topology.machines[0],
      ports: LabNetwork(names: names, topology: topology).ports(of: topology.machines[0]),
      gateway: topology.operatorAddress,
      directory: MachineDirectory(path: directory)
    )
  }

  private func qemu(
    _ scripts: MachineScripts,
    _ accelerator: QEMU.Accelerator = .emulation
  ) throws -> QEMU {
    let board = try #require(QEMU.Board(scripts.machine.userland.architecture))
    return QEMU(board: board, accelerator: accelerator, memory: 1 << 30, ports: scripts.ports)
  }

  @Test(arguments: [
    ("{}", "", "trixie"), ("{release: bookworm}", "", "bookworm"),
    ("{}", "release: forky", "forky"),
    ("{distribution: ubuntu, release: noble}", "distribution: debian", "trixie"),
  ])
  func choosesTheRelease(userland: String, keys: String, release: String) throws {
    let spec = "{userland: \(userland), hosts: [{name: a, system: vm, \(keys)}]}"
    #expect(try #require(read(spec).0).machines.map(\.userland.release) == [release])
  }

  @Test(arguments: [
    ("arch: i386", "is amd64 or arm64, not 386"), ("distribution: ubuntu", "runs Debian"),
  ])
  func rejectsOtherSystems(keys: String, message: String) {
    let (topology, diagnostics) = read("{hosts: [{name: a, system: vm, \(keys)}]}")
    #expect(topology == nil)
    #expect(diagnostics.map { $0.description.contains(message) } == [true])
  }

  @Test func offersPackagesInsteadOfInstallingThem() throws {
    let plain = VirtualMachine(machine: try scripts("{name: a, system: vm}").machine)
    let more = VirtualMachine(
      machine: try scripts("{name: a, system: vm, packages: [ufw]}").machine
    )
    #expect(plain.rootFileSystem.packages.contains("linux-image-cloud-amd64"))
    #expect(Set(plain.rootFileSystem.packages).isDisjoint(with: plain.repository.packages))
    #expect(Set(more.repository.packages).isSuperset(of: ["containerd", "iptables", "ufw"]))
    #expect(plain.rootFileSystem.key == more.rootFileSystem.key)
    #expect(plain.repository.key != more.repository.key)
    var bare = plain.machine
    bare.userland.packages = []
    #expect(VirtualMachine(machine: bare).repository == plain.repository)
  }

  @Test(arguments: [
    ("amd64", QEMU.Accelerator.kvm, "qemu-system-x86_64 -machine q35 -accel kvm -cpu host"),
    ("amd64", .emulation, "qemu-system-x86_64 -machine q35 -accel tcg -cpu qemu64"),
    ("arm64", .emulation, "qemu-system-aarch64 -machine virt,gic-version=max -accel tcg"),
  ])
  func choosesTheBoard(arch: String, accelerator: QEMU.Accelerator, start: String) throws {
    let words = try qemu(scripts("{name: a, system: vm, arch: \(arch)}"), accelerator).words
    #expect(words.joined(separator: " ").hasPrefix(start))
    #expect(words.contains { $0.contains("mitigations=off") } == (accelerator == .emulation))
    #expect(words.count { $0.hasPrefix("tap,") } == 2)
  }

  @Test(arguments: [
    (Int32(0), "Kernel panic", QEMU.Accelerator.kvm), (0, "", .emulation), (1, "", .emulation),
    (137, "Linux", .emulation),
  ])
  func usesKVMOnlyIfAKernelBoots(code: Int32, console: String, want: QEMU.Accelerator) async throws
  {
    let probe = LocalCommand("sh", "-c", #"printf %s "$0"; exit "$1""#, console, "\(code)")
    #expect(QEMU.Accelerator(after: try await probe.outcome()) == want)
  }

  @Test func hasNoWayOut() throws {
    let scripts = try scripts("{name: a, system: vm}")
    let files = scripts.machine.kind.bootFiles(
      ports: scripts.ports,
      management: Topology.standardManagement
    )
    func lines(_ name: String) -> [Substring] {
      files.first { $0.path.hasSuffix(name) }?.text.split(separator: "\n") ?? []
    }
    #expect(
      lines("eth0.network").filter { $0.hasPrefix("Gateway") }
        == ["Gateway=172.30.77.0", "Gateway=fe80::1"]
    )
    #expect(lines("swp1.network").last == "Address=10.0.0.0/31")
    #expect(lines("sources.list") == ["deb [trusted=yes] http://[fd6b:7761::1:ac1e:4d0b]/ ./"])
  }

  /// The guest's memory is only a part of what QEMU needs.
  @Test func doesNotLimitQEMU() throws {
    #expect(try scripts("{name: a, system: vm, memory: 1Gi}").start.contains("memory=\n"))
  }

  @Test func namesMissingBinaries() throws {
    let hosts = "[{name: a, system: vm, arch: arm64}, {name: b, system: vm, arch: arm64}]"
    let topology = try #require(read("{hosts: \(hosts)}").0)
    let missing = Prerequisites.missing(
      for: topology,
      building: [],
      fetching: false,
      searchPath: "/nowhere",
      userID: 0
    ).compactMap(\.package)
    #expect(missing.count { $0 == "qemu-system-arm" } == 1)
    #expect(!missing.contains("systemd-container") && !missing.contains("qemu-system-x86"))
  }

  @Test func scriptsPassShellcheck() async throws {
    let scripts = try scripts("{name: a, system: vm}")
    let run = VirtualMachine(machine: scripts.machine)
      .script(scripts, qemu: try qemu(scripts), packages: "/it's/packages")
    let others = [
      VirtualMachine.finish, VirtualMachine.disks, PackageRepository.script, RootFileSystem.foreign,
    ]
    for text in [run] + others {
      let outcome = try await LocalCommand("shellcheck", "-s", "sh", "-").outcome(input: text)
      #expect(outcome.exitCode == 0, "\(outcome.output)")
    }
  }

  @Test func doesNotUseAnInterruptedBuild() async throws {
    let directory = try Scratch()
    let cache = RootFileSystemCache(cache: directory.path)
    let silent: LabProgress = { _ in }
    let path = cache.directory + "/packages"
    await #expect(throws: CancellationError.self) {
      try await cache.create(path, "building", silent) { target in
        try Files.writeUnsynced("", to: target + "/half")
        throw CancellationError()
      }
    }
    #expect(try await LocalCommand("ls", cache.directory).run("list") == "packages.lock\n")
    for name in ["whole", "again"] {
      try await cache.create(path, "building", silent) {
        try Files.writeUnsynced("", to: "\($0)/\(name)")
      }
    }
    #expect(["half", "whole", "again"].filter { Files.exists("\(path)/\($0)") } == ["whole"])
    #expect(
      try await LocalCommand("ls", cache.directory).run("list") == "packages\npackages.lock\n"
    )
  }
}
