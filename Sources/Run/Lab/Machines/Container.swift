// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// A machine that shares this machine's kernel; its disk is an overlay of the root file system.
struct Container: MachineKind {
  let machine: Machine

  var rootFileSystem: RootFileSystem {
    let usual = Userland.defaultPackages + Userland.switchPackages
    return RootFileSystem(
      userland: machine.userland,
      additions: Set(machine.userland.packages).subtracting(usual).sorted()
    )
  }

  /// On an idle machine, a boot takes two seconds.
  var pace: MachineTimeouts {
    MachineTimeouts(boot: .seconds(120), greeting: 2, pause: .milliseconds(100))
  }

  var memoryLimit: Int? { machine.memory }

  func missingPrerequisites(searchPath: String) -> [MissingPrerequisite] {
    let commands = [("systemd-nspawn", "systemd-container"), ("mke2fs", "e2fsprogs")]
    let ofSwitch = SwitchModel(of: machine)?.commands ?? []
    return Prerequisites.missing(commands + ofSwitch, in: searchPath)
      + Prerequisites.missing(machine.userland.architecture)
  }

  func prepare(in cache: RootFileSystemCache, progress: LabProgress) async throws -> String {
    try await cache.make(rootFileSystem, progress: progress)
  }

  func bootFiles(ports: [LabNetwork.Port], management: CIDR) -> [MachineSeed.File] {
    let files = [
      MachineSeed.File(path: "etc/systemd/system/lab-interfaces.service", text: Self.interfaces),
      MachineSeed.File(path: "usr/local/libexec/lab-isolate", text: Self.isolate, mode: 0o755),
      // Containers that ignore signals would delay a shutdown by 90 s.
      MachineSeed.File(
        path: "etc/systemd/system.conf.d/lab.conf",
        text: "[Manager]\nDefaultTimeoutStopSec=10s\n"
      ),
    ]
    guard machine.userland.packages.contains("docker.io") else { return files }
    return files + [.init(path: MachineSeed.runcPath, text: MachineSeed.runc, mode: 0o755)]
  }

  /// Mounts a /sys with the machine's interfaces; systemd-nspawn's has those of the lab's
  /// namespace.
  private static let interfaces = Shell.library(PackageResources.lab_interfaces_service) + "\n"

  /// Hides this machine's swap, and keeps the kubelet's settings out of the shared kernel.
  private static let isolate = "#!/bin/sh\n" + Shell.library(PackageResources.isolate_sh) + "\n"

  func makeDisk(in directory: MachineDirectory) async throws {
    for path in [directory.work, directory.upper] { try Files.makeDirectory(path, mode: 0o755) }
    // A switch gets new files at every boot. As on EOS, its /var/lib is a part of the union.
    if let model = SwitchModel(of: machine) {
      return try await model.makeFlash(in: directory, host: machine.name)
    }
    // Container runtimes create overlays in /var/lib, so it cannot be on an overlay itself.
    if machine.system != .sshd {
      try await LocalCommand("unshare", "--mount", "sh", "-s", directory.path).run(
        "create /var/lib",
        host: machine.name,
        input: Shell.library(PackageResources.container_disk_sh) + "\n"
      )
    }
    try await LocalCommand("cp", "-a", directory.seed + "/.", directory.upper).run(
      "copy the machine's files",
      host: machine.name
    )
  }

  func boot(_ scripts: MachineScripts, cache: RootFileSystemCache) async throws -> MachineBoot {
    MachineBoot(script: scripts.container)
  }
}
