// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// A machine with its own kernel and disks, which QEMU runs.
struct VirtualMachine: MachineKind {
  let machine: Machine

  /// The release of Debian that a virtual machine has if the topology names none.
  static let standardRelease = "trixie"
  /// The memory in bytes that it has if the topology sets none.
  static let standardMemory = 2 << 30

  /// The packages that a small server has in addition to every machine of a lab, without the
  /// kernel.
  private static let serverPackages = [
    "apparmor", "initramfs-tools", "netbase", "sudo", "systemd-resolved", "systemd-timesyncd",
    "udev", "zstd",
  ]

  /// Returns why a virtual machine cannot have `userland`; nil if it can.
  static func problem(with userland: Userland) -> String? {
    if userland.distribution != .debian {
      return "a virtual machine runs Debian, not \(userland.distribution.rawValue); "
        + "set distribution: debian for this host"
    }
    if QEMU.Board(userland.architecture) == nil {
      return "a virtual machine is amd64 or arm64, not \(userland.architecture.rawValue); "
        + "set arch for this host"
    }
    return nil
  }

  /// The root file system, without the topology's packages, which the machine's repository offers.
  var rootFileSystem: RootFileSystem {
    var userland = machine.userland
    userland.packages = Self.serverPackages + ["linux-image-cloud-\(userland.debianArchitecture)"]
    return RootFileSystem(
      userland: userland,
      // An initramfs with all drivers takes much longer to make and to unpack.
      presets: [
        .init(path: "etc/initramfs-tools/conf.d/lab", text: "MODULES=list\nRESUME=none\n"),
        .init(path: "etc/initramfs-tools/modules", text: "virtio_pci\nvirtio_blk\next4\n"),
      ],
      finish: Self.finish
    )
  }

  /// The repository always has the packages that a node needs, because the machine has no other
  /// source of packages.
  var repository: PackageRepository {
    PackageRepository(
      system: rootFileSystem,
      packages: Userland.defaultPackages + ["nftables"] + machine.userland.packages
    )
  }

  /// Under software emulation on a busy machine, a login takes several seconds, and uses
  /// processor time that the boot needs.
  var pace: MachineTimeouts {
    MachineTimeouts(boot: .seconds(900), greeting: 60, pause: .seconds(2))
  }

  /// QEMU needs more than the guest's memory, and limits that itself.
  var memoryLimit: Int? { nil }

  func missingPrerequisites(searchPath: String) -> [MissingPrerequisite] {
    let emulator = QEMU.Board(machine.userland.architecture).map { [($0.binary, $0.package)] }
    let commands = [("mke2fs", "e2fsprogs"), ("mkswap", "util-linux"), ("busybox", "busybox")]
    let missing = Prerequisites.missing((emulator ?? []) + commands, in: searchPath)
    if TextFile.exists("/dev/net/tun") { return missing }
    return missing + [MissingPrerequisite(what: "the kernel has no /dev/net/tun: modprobe tun")]
  }

  func prepare(in cache: RootFileSystemCache, progress: LabProgress) async throws -> String {
    let root = try await cache.make(rootFileSystem, progress: progress)
    try await repository.make(in: cache, progress: progress)
    return root
  }

  func bootFiles(ports: [LabNetwork.Port], management: CIDR) -> [MachineSeed.File] {
    GuestFiles(machine: machine, ports: ports, management: management).all
  }

  func makeDisk(in directory: MachineDirectory) async throws {
    try await LocalCommand("unshare", "--mount", "sh", "-s", directory.path).run(
      "create the disks",
      host: machine.name,
      input: Self.disks
    )
  }

  func boot(_ scripts: MachineScripts, cache: RootFileSystemCache) async throws -> MachineBoot {
    guard let board = QEMU.Board(machine.userland.architecture) else {
      throw Failure(.invalidInput, host: machine.name, Self.problem(with: machine.userland) ?? "")
    }
    let qemu = QEMU(
      board: board,
      accelerator: try await board.accelerator(in: scripts.directory.path),
      memory: machine.memory ?? Self.standardMemory,
      ports: scripts.ports
    )
    return MachineBoot(
      script: script(scripts, qemu: qemu, packages: repository.path(in: cache)),
      description: "starting with \(qemu.accelerator.rawValue)"
    )
  }

  /// Returns the script that runs `qemu`, and serves the directory `packages` to it.
  func script(_ scripts: MachineScripts, qemu: QEMU, packages: String) -> String {
    let plugs = scripts.ports.map { "  plug " + Shell.command([$0.name, $0.bridge, $0.interface]) }
    return """
      #!/bin/sh
      # A virtual machine of a kubewright lab; started by the file "start" beside this one.
      set -eu
      cd \(Shell.quote(scripts.directory.path))
      packages=\(Shell.quote(packages))
      server=\(machine.packageServer)
      connect() {
      \(plugs.joined(separator: "\n"))
      }
      emulate() {
        \(Shell.command(qemu.words))
      }

      \(Shell.library(PackageResources.guest_sh))

      """
  }

  /// Prepares a new root file system in the working directory; see `RootFileSystem.finish`.
  static let finish = Shell.library(PackageResources.guest_finish_sh) + "\n"

  /// `sh -s DIRECTORY`: creates the files `disk` and `swap`.
  static let disks = Shell.library(PackageResources.guest_disks_sh) + "\n"
}
