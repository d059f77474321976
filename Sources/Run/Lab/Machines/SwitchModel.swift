// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The generation of EOS that a lab's switch imitates.
///
/// All have a default-deny packet filter, and Docker does not start automatically.
enum SwitchModel: Sendable {
  /// 32 bits, with the systemd commands of Fedora 18 and a FAT flash.
  case of2018
  /// 64 bits, with the systemd of AlmaLinux 9 and an ext4 flash.
  case current
  /// A `VirtualSwitch`, with a real kernel and systemd of 2016 and a vfat flash.
  case virtual

  /// The group that owns /mnt/flash.
  ///
  /// Source: the mounts in aristanetworks/goarista's netns tests.
  static let flashGroup: Int = 88

  /// Returns nil if the machine is not a switch.
  init?(of machine: Machine) {
    switch machine.system {
    case .eos: self = machine.userland.architecture == .x86 ? .of2018 : .current
    case .eosVM: self = .virtual
    case .linux, .sshd, .vm: return nil
    }
  }

  /// The command that formats flash, and the space that EOS's own images leave there.
  ///
  /// The kernel of a lab may lack vfat. exFAT with FUSE has no owners, links or sparse files
  /// either.
  /// Source of the sizes: `dir flash:` in networktocode/ntc-templates, `df` in aristanetworks/anta.
  private var flash: (formatter: String, mebibytes: Int) {
    switch self {
    case .of2018: ("mkfs.exfat", 1650)
    case .current: ("mkfs.ext4", 2900)
    case .virtual: ("mkfs.vfat", 1650)
    }
  }

  var commands: [(name: String, package: String)] {
    switch self {
    case .of2018: [("mkfs.exfat", "exfatprogs"), ("mount.exfat-fuse", "exfat-fuse")]
    case .current: []
    case .virtual: [("mkfs.vfat", "dosfstools")]
    }
  }

  /// Creates an empty flash as a sparse file.
  func makeFlash(in directory: MachineDirectory, host: String) async throws {
    try Files.makeDirectory(directory.flash, mode: 0o775)
    let script = #"PATH=$PATH:/usr/sbin:/sbin; truncate -s "$2"M "$1" && "$3" "$1""#
    try await LocalCommand(
      ["sh", "-c", script, "sh", directory.flash + ".img", "\(flash.mebibytes)", flash.formatter]
    ).run("create /mnt/flash", host: host)
  }

  /// The statements that replace a container's disk at each boot, and mount flash.
  var diskScript: String {
    "  model=\(self == .of2018 ? "2018" : "current") group=\(Self.flashGroup)\n"
      + Shell.library(PackageResources.switch_disk_sh)
  }

  /// Returns the files that only switches have.
  func files(of machine: Machine, in topology: Topology) -> [MachineSeed.File] {
    typealias File = MachineSeed.File
    func text(_ resource: [UInt8]) -> String { Shell.library(resource) + "\n" }
    func script(_ path: String, _ resource: [UInt8]) -> File {
      File(path: path, text: "#!/bin/sh\n" + text(resource), mode: 0o755)
    }
    let release = "Arista vEOS-lab EOS \(self == .current ? "4.35.3F" : "4.21.1F") (a lab's fake)\n"
    let units = "etc/systemd/system"
    var files: [File] = [
      File(path: "etc/arista-release", text: release),
      File(path: "etc/Eos-release", text: release),
      File(path: "\(units)/rc-eos.service", text: text(PackageResources.rc_eos_service)),
      File(path: "\(units)/lab-acl.service", text: text(PackageResources.lab_acl_service)),
      script("usr/libexec/lab/acl", PackageResources.switch_acl_sh),
      File(
        path: "home/\(machine.user)/.bashrc",
        text: "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin\n"
      ),
    ]
    if self == .of2018 {
      files += [
        script("usr/bin/systemctl", PackageResources.systemctl_197_sh),
        script("usr/bin/journalctl", PackageResources.journalctl_197_sh),
        script("usr/local/bin/getconf", PackageResources.getconf_2018_sh),
        File(path: "var/log/lab-rejected", text: "", mode: 0o666),
      ]
    }
    guard let vrf = machine.managementVRF else { return files }
    let settings =
      "vrf=ns-\(vrf)\naddress=\(machine.address)/\(topology.management.prefix)\n"
      + "gateway=\(topology.operatorAddress)\n"
    return files + [
      File(path: "etc/default/lab-vrf", text: settings),
      File(path: "\(units)/ssh.service", text: text(PackageResources.ssh_in_vrf_service)),
      script("usr/libexec/lab/vrf", PackageResources.switch_vrf_sh),
    ]
  }
}
