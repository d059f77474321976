// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The files that only one machine has, except its keys; paths have no leading slash.
struct MachineSeed: Sendable {
  struct File: Sendable, Equatable {
    var path: String
    var text: String
    var mode: FileMode = 0o644

    func write(below root: String) throws {
      let path = "\(root)/\(path)"
      try Files.makeDirectory(path.parentDirectory, mode: 0o755)
      try Files.writeUnsynced(text, to: path, mode: mode)
    }
  }

  let topology: Topology
  let machine: Machine
  /// The machine's interfaces.
  var ports: [LabNetwork.Port] = []
  /// The public key of the login user.
  let loginKey: String
  /// Reads a file of the shared root file system.
  let lower: @Sendable (_ path: String) -> String?

  /// The login user's home directory.
  var home: String { machine.user == "root" ? "root" : "home/\(machine.user)" }

  var files: [File] {
    var files = [
      File(path: "etc/hostname", text: machine.hostname + "\n"),
      File(path: "etc/hosts", text: hosts),
      File(path: "\(home)/.ssh/authorized_keys", text: loginKey, mode: 0o600),
      // OpenSSH's default before version 9.9 takes half a second, and these hosts have no secrets.
      File(path: "etc/ssh/sshd_config.d/fast.conf", text: "KexAlgorithms curve25519-sha256\n"),
    ]
    files += machine.kind.bootFiles(ports: ports, management: topology.management)
    if machine.isRouter {
      files.append(File(path: "etc/sysctl.d/20-lab-router.conf", text: "net.ipv4.ip_forward = 1\n"))
    }
    if let ospf = machine.ospf {
      let subnets: [CIDR] =
        (ports.compactMap(\.address) + machine.loopbacks).map(\.network)
        + machine.routes.map(\.network).filter { $0.prefix > 0 }
      let routing = RoutingFiles(
        hostname: machine.hostname,
        ospf: ospf,
        configured: machine.system == .eos ? subnets.distinct : nil
      )
      files += [
        File(path: "etc/frr/daemons", text: RoutingFiles.daemons, mode: 0o640),
        File(path: "etc/frr/frr.conf", text: routing.configuration, mode: 0o640),
      ]
    }
    if machine.user != "root" { files += account }
    if let model = SwitchModel(of: machine) { files += model.files(of: machine, in: topology) }
    if machine.system == .sshd {
      files += [
        File(path: "usr/bin/systemctl", text: Self.systemctl, mode: 0o755),
        File(path: "usr/bin/ctr", text: Self.ctr, mode: 0o755),
      ]
    }
    return files
  }

  /// The hosts file entries for the lab's machines, which have no name server.
  private var hosts: String {
    let lines =
      ["127.0.0.1 localhost", "::1 localhost ip6-localhost ip6-loopback"]
      + topology.machines.map { machine in
        let names = Set([machine.name, machine.hostname]).sorted().joined(separator: " ")
        return "\(machine.address) \(names)"
      }
    return lines.joined(separator: "\n") + "\n"
  }

  /// The account of the login user `admin`, which switches also know as `service`.
  private var account: [File] {
    let user = machine.user
    let names: [String] = machine.system.isSwitch ? [user, "service"] : [user]
    let members: String = names.joined(separator: ",")
    let flash = machine.system.isSwitch ? "\neosadmin:x:\(SwitchModel.flashGroup):\(members)" : ""
    func lines(_ rest: String) -> String { names.map { $0 + rest }.joined(separator: "\n") }
    func appended(_ path: String, _ line: String) -> String {
      var text = lower(path) ?? ""
      if !text.isEmpty, !text.hasSuffix("\n") { text += "\n" }
      return text + line + "\n"
    }
    return [
      File(
        path: "etc/passwd",
        text: appended("etc/passwd", lines(":x:\(Self.userID):\(Self.userID)::/\(home):/bin/bash"))
      ),
      File(path: "etc/group", text: appended("etc/group", "\(user):x:\(Self.userID):" + flash)),
      // With an asterisk, the account is not locked, but accepts only keys.
      File(path: "etc/shadow", text: appended("etc/shadow", lines(":*:19000::::::")), mode: 0o640),
      File(path: "etc/sudoers.d/lab", text: "\(user) ALL=(ALL) NOPASSWD: ALL\n", mode: 0o440),
    ]
  }

  static let userID = 1000

  /// Records the states of units on a host without systemd.
  static let systemctl = "#!/bin/sh\n" + Shell.library(PackageResources.systemctl_sh) + "\n"

  /// Records the names of images on a host without containerd.
  static let ctr = "#!/bin/sh\n" + Shell.library(PackageResources.ctr_sh) + "\n"

  static let runcPath = "usr/local/libexec/lab-runc"

  /// Runs runc without negative OOM scores, which it cannot set without CAP_SYS_RESOURCE.
  ///
  /// Machines use it only if this machine lacks that capability.
  static let runc = "#!/bin/sh\n" + Shell.library(PackageResources.runc_sh) + "\n"
}
