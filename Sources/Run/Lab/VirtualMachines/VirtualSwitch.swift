// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// A switch with an old kernel, which QEMU emulates: Linux 4.4, an aufs root and a vfat flash.
///
/// All such switches share one read-only image. A switch's own files arrive in its initramfs.
struct VirtualSwitch: MachineKind {
  let machine: Machine

  /// The memory in bytes that it has if the topology sets none.
  static let standardMemory = 4 << 30

  /// Ubuntu 16.04 has Linux 4.4 and Docker 18.09, but no FRR.
  static let standardUserland = Userland(
    distribution: .ubuntu,
    release: "xenial",
    architecture: .x86,
    packages: Userland.switchPackages.filter { $0 != "frr" }
  )

  /// Returns the settings of `machine` that a virtual switch cannot have, each with its remedy.
  static func problems(with machine: Machine) -> [String] {
    let userland: Userland = machine.userland
    var problems: [String] = []
    if userland.release != standardUserland.release {
      problems.append("runs Ubuntu 16.04, not \(userland.release); remove the key release")
    }
    if userland.architecture != .x86, userland.architecture != .amd64 {
      problems.append("is i386 or amd64, not \(userland.debianArchitecture); change the key arch")
    }
    if machine.ospf != nil {
      problems.append("has no OSPF; replace 'router ospf' with 'ip route' in its configuration")
    }
    if machine.managementVRF != nil {
      problems.append("has no management VRF; remove the VRF from its management interface")
    }
    if machine.isOperator {
      problems.append("cannot be the operator's machine; remove the key operator")
    }
    return problems.map { "'\(machine.name)' has the system eos-vm, which \($0)" }
  }

  /// The machine's packages come from the release's updates, which debootstrap does not read.
  var rootFileSystem: RootFileSystem {
    var userland: Userland = machine.userland
    userland.packages = []
    let packages: String = Set(machine.userland.packages).sorted().joined(separator: " ")
    return RootFileSystem(
      userland: userland,
      presets: [.init(path: "boot/initrd/init", text: Self.firstProcess, mode: 0o755)],
      finish: "packages=\(Shell.quote(packages))\n"
        + Shell.library(PackageResources.virtual_switch_finish_sh) + "\n"
    )
  }

  static let firstProcess: String =
    "#!/busybox sh\n" + Shell.library(PackageResources.virtual_switch_init_sh) + "\n"

  var pace: MachineTimeouts { QEMU.pace }

  /// QEMU needs more than the guest's memory, and limits that itself.
  var memoryLimit: Int? { nil }

  func missingPrerequisites(searchPath: String) -> [MissingPrerequisite] {
    let commands: [(name: String, package: String)] =
      [("mksquashfs", "squashfs-tools"), ("busybox", "busybox")] + SwitchModel.virtual.commands
    return QEMU.Board.amd64.missingPrerequisites(searchPath: searchPath)
      + Prerequisites.missing(commands, in: searchPath)
      + Prerequisites.missing(machine.userland.architecture)
  }

  func prepare(in cache: RootFileSystemCache, progress: LabProgress) async throws -> String {
    try await cache.make(rootFileSystem, progress: progress)
  }

  func bootFiles(ports: [LabNetwork.Port], management: CIDR) -> [MachineSeed.File] {
    let unit: String = Shell.library(PackageResources.lab_hardware_service) + "\n"
    let script: String = hardware(ports: ports)
    return [
      .init(path: "etc/systemd/system/lab-hardware.service", text: unit),
      .init(path: "usr/libexec/lab/hardware", text: script, mode: 0o755),
    ]
  }

  /// Returns the script that mounts flash and configures the network.
  func hardware(ports: [LabNetwork.Port]) -> String {
    let options: String = "noatime,gid=\(SwitchModel.flashGroup),fmask=0007,dmask=0007"
    var lines: [String] = [
      "#!/bin/sh", "set -eu", "mount -t vfat -o \(options) /dev/vdb /mnt/flash",
    ]
    // The kernel numbers the interfaces in the order of the ports. A port's name may be the
    // kernel's name for a later port, so all get a name first that no topology can have.
    lines += ports.indices.map { "ip link set dev eth\($0) name _\($0)" }
    for (index, port) in ports.enumerated() {
      lines.append("ip link set dev _\(index) name \(port.interface) up")
      if let address = port.address {
        lines.append("ip address add \(address) dev \(port.interface)")
      }
    }
    // Without a default route, packets cannot leave the lab.
    lines += machine.routingCommands(gateway: nil).map { "ip \($0)" }
    // Old kubelets look for a cloud's credentials there.
    lines.append("ip route add unreachable 169.254.169.254/32")
    return lines.joined(separator: "\n") + "\n"
  }

  func makeDisk(in directory: MachineDirectory) async throws {
    try await SwitchModel.virtual.makeFlash(in: directory, host: machine.name)
  }

  func boot(_ scripts: MachineScripts, cache: RootFileSystemCache) async throws -> MachineBoot {
    // Linux 4.4 does not know mitigations=off. With fixed addresses, QEMU finds the code that it
    // has translated for earlier processes sooner.
    let kernel: [String] = ["nopti", "nospectre_v2", "norandmaps", "apparmor=0", "audit=0"]
    let qemu = QEMU(
      board: .amd64,
      accelerator: .emulation,
      memory: machine.memory ?? Self.standardMemory,
      ports: scripts.ports,
      kernelArguments: kernel + machine.kernelArguments,
      initialRAMDisk: "initrd.img",
      drives: ["file=lower/boot/root.sqsh,readonly=on", "file=flash.img"],
      // On a slow machine, a control plane and a kubelet need more than one.
      emulatedProcessors: 2
    )
    // The kernel unpacks both archives.
    let seed: String =
      "{ cat lower/boot/initrd.img && find seed | busybox cpio -o -H newc; } >initrd.img"
    return MachineBoot(
      script: qemu.script(in: scripts.directory, beforeEachBoot: [seed]),
      description: "starting with \(qemu.accelerator.rawValue)"
    )
  }
}
