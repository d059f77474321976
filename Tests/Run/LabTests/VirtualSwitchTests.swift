// SPDX-License-Identifier: Apache-2.0

import Platform
import TestTraits
import Testing
import Values

@testable import Lab

@Suite struct VirtualSwitchTests {
  private static let configuration = """
    interface Ethernet2
       ip address 10.0.0.2/31
    interface Loopback0
       ip address 1.1.1.1/32
    interface Management1
       ip address 172.20.0.7/16
    ip route 2.2.2.2/32 10.0.0.3

    """

  /// Reads a topology in which `veos` has `settings`, and `lines` at the end of its configuration.
  private func read(_ settings: String, lines: String = "") -> (Topology?, [Diagnostic]) {
    let text = """
      VERSION: 2
      links: [{endpoints: ["veos:eth2", "leaf:eth1"]}, {endpoints: ["veos:eth1", "leaf:eth2"]}]
      kubewright: {machines: {veos: {\(settings)}}}
      """
    let files = TopologyFiles(
      read: { $0 == "config/veos" ? Self.configuration + lines : nil },
      isDirectory: { $0 == "config" }
    )
    return Topology.read(text: text, file: "t.yml", files: files)
  }

  private func topology(_ settings: String = "") throws -> Topology {
    try #require(read("system: eos-vm, \(settings)").0)
  }

  private func ports(_ topology: Topology) -> [LabNetwork.Port] {
    LabNetwork(names: LabNames(topology: "t", directory: "/lab"), topology: topology)
      .ports(of: topology.machines[0])
  }

  private func script(_ topology: Topology) async throws -> String {
    let scripts = MachineScripts(
      names: LabNames(topology: "t", directory: "/lab"),
      machine: topology.machines[0],
      ports: ports(topology),
      gateway: topology.operatorAddress,
      directory: MachineDirectory(path: "/it's")
    )
    return try await scripts.machine.kind.boot(scripts, cache: RootFileSystemCache(cache: "/c"))
      .script
  }

  @Test(arguments: [
    ("system: eos-vm, release: noble", "", "runs Ubuntu 16.04, not noble"),
    ("system: eos-vm, arch: arm64", "", "is i386 or amd64, not arm64"),
    ("system: eos-vm, operator: true", "", "cannot be the operator's machine"),
    ("system: eos-vm", "router ospf 1", "has no OSPF"),
    ("system: eos-vm", "interface Management1\n   vrf MGMT", "has no management VRF"),
    ("system: eos-vm, kernelArguments: [a b]", "", "'a b' is not one argument for the kernel"),
    ("system: eos, kernelArguments: [quiet]", "", "'veos' shares this machine's kernel"),
  ])
  func rejectsWhatItCannotDo(settings: String, lines: String, message: String) {
    let (topology, diagnostics) = read(settings, lines: lines)
    #expect(topology == nil)
    #expect(diagnostics.map { $0.description.contains(message) } == [true], "\(diagnostics)")
  }

  @Test(arguments: [
    ("", "xenial-i386-", "-m 4096 ", false),
    ("arch: amd64, memory: 2Gi", "xenial-amd64-", "-m 2048 ", false),
    ("kernelArguments: [cgroup_disable=pids]", "xenial-i386-", "-m 4096 ", true),
  ])
  func emulatesA64BitKernel(
    settings: String,
    key: String,
    memory: String,
    lacksPids: Bool
  ) async throws {
    let topology = try topology(settings)
    let script = try await script(topology)
    #expect(topology.machines[0].kind.rootFileSystem.key.hasPrefix(key))
    #expect(script.contains("qemu-system-x86_64 -machine q35 -accel tcg "))
    #expect(script.contains(memory))
    #expect(script.contains(" -smp 2 "))
    #expect(script.contains("cgroup_disable=pids") == lacksPids)
  }

  @Test(arguments: [
    ("memory: 2Gi, kernelArguments: [cgroup_disable=pids]", true), ("packages: [socat]", false),
  ])
  func sharesItsImage(settings: String, isShared: Bool) throws {
    let keys = try [topology(), topology(settings)].map { $0.machines[0].kind.rootFileSystem.key }
    #expect((keys[0] == keys[1]) == isShared)
  }

  @Test func appliesItsStartupConfiguration() throws {
    let topology = try topology()
    let script = VirtualSwitch(machine: topology.machines[0]).hardware(ports: ports(topology))
    #expect(
      script == """
        #!/bin/sh
        set -eu
        mount -t vfat -o noatime,gid=88,fmask=0007,dmask=0007 /dev/vdb /mnt/flash
        ip link set dev eth0 name _0
        ip link set dev eth1 name _1
        ip link set dev eth2 name _2
        ip link set dev _0 name eth0 up
        ip address add 172.20.0.7/16 dev eth0
        ip link set dev _1 name eth2 up
        ip address add 10.0.0.2/31 dev eth2
        ip link set dev _2 name eth1 up
        ip address add 1.1.1.1/32 dev lo
        ip address add fd6b:7761::ac14:7/64 dev eth0 nodad
        ip -6 route add default via fe80::1 dev eth0 onlink
        ip route append 2.2.2.2/32 via 10.0.0.3
        ip route add unreachable 169.254.169.254/32

        """
    )
  }

  @Test func isASwitchWithoutWrappers() throws {
    let topology = try topology()
    let machine = topology.machines[0]
    let seed = MachineSeed(topology: topology, machine: machine, loginKey: "k", lower: { _ in nil })
    let paths = Set(seed.files.map(\.path))
    #expect(paths.isSuperset(of: ["etc/Eos-release", "etc/systemd/system/rc-eos.service"]))
    #expect(paths.isDisjoint(with: ["usr/bin/systemctl", "usr/local/bin/getconf"]))
    #expect(machine.user == "admin")
    #expect(machine.node?.map(\.key) == ["profile", "runtime"])
  }

  @Test(.needsLinux, .needsPackages) func scriptsPassShellcheck() async throws {
    let topology = try topology("kernelArguments: [\"a=it's\"]")
    let finish = topology.machines[0].kind.rootFileSystem.finish
    for text in [try await script(topology), finish] {
      let outcome = try await LocalCommand("shellcheck", "-s", "sh", "-").outcome(input: text)
      #expect(outcome.exitCode == 0, "\(outcome.output)")
    }
  }
}
