// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The recipe of a root file system, which machines with the same userland share and never change.
struct RootFileSystem: Sendable, Equatable {
  let userland: Userland
  /// The packages that apt adds afterwards.
  ///
  /// debootstrap resolves neither virtual packages nor alternatives.
  var additions: [String] = []
  /// Settings that packages read while they are installed.
  var presets: [MachineSeed.File] = []
  /// A POSIX sh script that prepares the new system in the working directory for the lab.
  ///
  /// It removes what must differ between machines, such as host keys. `key` depends on its text, so
  /// a changed comment makes all labs create their root file systems again.
  var finish = Self.containerFinish

  /// A higher number makes labs create their root file systems again.
  private static let recipeVersion = 1

  /// The packages that a machine needs on top of a minimal system: an init, sshd, and the commands
  /// that Kubewright uses.
  private static let basePackages = [
    "ca-certificates", "curl", "dbus", "iproute2", "iputils-ping", "kmod", "openssh-server",
    "procps", "systemd", "systemd-sysv",
  ]

  /// All packages to install, sorted.
  var packages: [String] { Set(Self.basePackages + userland.packages).sorted() }

  /// A name that depends on the whole recipe: `bookworm-amd64-0123456789ab`.
  var key: String {
    let recipe =
      [
        "\(Self.recipeVersion)", userland.distribution.rawValue, userland.release,
        userland.architecture.rawValue, packages.joined(separator: " "), finish,
      ] + presets.flatMap { [$0.path, $0.text] }
    let digest = Digest(of: recipe.joined(separator: "\n")).short
    return "\(userland.release)-\(userland.debianArchitecture)-\(digest)"
  }

  /// The file that tells the kernel how to emulate the system's binaries (binfmt.d(5)); nil if this
  /// machine runs them itself.
  var foreignFormat: String? {
    if userland.architecture.runsHere { return nil }
    return "/usr/lib/binfmt.d/qemu-\(userland.architecture == .arm64 ? "aarch64" : "x86_64").conf"
  }

  /// `sh -c SCRIPT sh FORMAT COMMAND...`: runs a command that starts binaries of another
  /// architecture.
  static let foreign = Shell.library(PackageResources.foreign_sh) + "\n"

  /// The command prefix for running the system's binaries.
  ///
  /// With its own mount and PID namespaces, it leaves no mounts or processes if it is killed.
  var isolation: [String] {
    let words = [
      "unshare", "--mount", "--propagation=private", "--pid", "--fork", "--kill-child",
      "--mount-proc", "--",
    ]
    guard let format = foreignFormat else { return words }
    return words + ["sh", "-c", Self.foreign, "sh", format]
  }

  /// `sh -s ROOT PACKAGE…`: installs packages from `ROOT/lab-packages`.
  static let addPackages = Shell.library(PackageResources.add_packages_sh) + "\n"

  /// Returns the command that creates the root file system in `target`.
  ///
  /// Without an `archive`, debootstrap uses the distribution's public one.
  func command(target: String, archive: AptSources.Entry?) -> LocalCommand {
    let included = packages.filter { Self.basePackages.contains($0) || !additions.contains($0) }
    var words = isolation
    words += [
      "debootstrap", "--variant=minbase",
      "--components=\(userland.distribution.components.joined(separator: ","))",
      "--arch=\(userland.debianArchitecture)", "--include=\(included.joined(separator: ","))",
    ]
    if let keyring = archive?.keyring { words.append("--keyring=\(keyring)") }
    words += [userland.release, target, archive?.uri ?? ""]
    if let script = userland.distribution.script { words.append(script) }
    return LocalCommand(words)
  }

  /// Options for dpkg: it leaves out documentation, and does not sync every file to the disk,
  /// because an interrupted build is deleted.
  static let dpkgOptions = """
    force-unsafe-io
    path-exclude=/usr/share/doc/*
    path-include=/usr/share/doc/*/copyright
    path-exclude=/usr/share/info/*
    path-exclude=/usr/share/lintian/*
    path-exclude=/usr/share/locale/*
    path-exclude=/usr/share/man/*

    """

  static let containerFinish = Shell.library(PackageResources.finish_sh) + "\n"
}
