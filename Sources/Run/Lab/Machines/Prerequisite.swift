// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Something that a lab needs and this machine does not have.
package struct MissingPrerequisite: Sendable, Equatable, CustomStringConvertible {
  /// What is missing: "the command systemd-nspawn".
  package var what: String
  /// The Debian package that has it; nil if there is none.
  package var package: String?

  package var description: String {
    package.map { "\(what) is missing; the Debian package \($0) has it" } ?? what
  }
}

/// The prerequisites of a lab on this machine.
enum Prerequisites {
  private static let commands = [
    ("ip", "iproute2"), ("unshare", "util-linux"), ("nsenter", "util-linux"),
    ("setsid", "util-linux"), ("mount", "mount"), ("ssh", "openssh-client"),
    ("ssh-keygen", "openssh-client"),
  ]

  /// Needed only to create a root file system.
  private static let buildCommands = [("debootstrap", "debootstrap")]
  /// Needed only to make an image.
  private static let fetchCommands = [("curl", "curl")]

  /// Returns what is missing; `building` are the root file systems that the cache lacks.
  static func missing(
    for topology: Topology,
    building: [RootFileSystem],
    fetching: Bool,
    searchPath: String,
    userID: UInt32
  ) -> [MissingPrerequisite] {
    var missing: [MissingPrerequisite] = []
    #if !os(Linux)
    missing.append(MissingPrerequisite(what: "labs run on Linux only: use a virtual machine"))
    #endif
    if userID != 0 {
      missing.append(
        MissingPrerequisite(
          what: "only root can create namespaces and mounts: run the command with sudo"
        )
      )
    }
    let needed =
      commands + (building.isEmpty ? [] : buildCommands) + (fetching ? fetchCommands : [])
    missing += Self.missing(needed, in: searchPath)
    missing += topology.machines.flatMap { $0.kind.missingPrerequisites(searchPath: searchPath) }
    for format in building.compactMap(\.foreignFormat) where !Files.exists(format) {
      missing.append(MissingPrerequisite(what: "the file \(format)", package: "qemu-user-static"))
    }
    let archives = Set(building.map(\.userland.distribution))
    for archive in archives.sorted(by: { $0.rawValue < $1.rawValue })
    where !Files.exists(archive.keyring) {
      missing.append(
        MissingPrerequisite(what: "the file \(archive.keyring)", package: archive.keyringPackage)
      )
    }
    // If overlay is a module, the kernel loads it for the first mount.
    if let systems = Files.text("/proc/filesystems"), !systems.contains("overlay"),
      !Files.exists("/lib/modules")
    {
      missing.append(MissingPrerequisite(what: "the kernel has no overlay file system"))
    }
    var seen: Set<String> = []
    return missing.filter { seen.insert($0.what).inserted }
  }

  /// Returns the commands that are not installed.
  static func missing(
    _ commands: [(name: String, package: String)],
    in searchPath: String
  ) -> [MissingPrerequisite] {
    commands.filter { !isInstalled($0.name, searchPath) }.map {
      MissingPrerequisite(what: "the command \($0.name)", package: $0.package)
    }
  }

  /// Returns a reason if this machine does not run binaries of `architecture`.
  static func missing(_ architecture: Architecture) -> [MissingPrerequisite] {
    if architecture.runsHere { return [] }
    return [
      MissingPrerequisite(what: "this machine's kernel does not run \(architecture.rawValue)")
    ]
  }

  private static func isInstalled(_ command: String, _ searchPath: String) -> Bool {
    // Some commands are in sbin, which is not in every PATH.
    Files.executable(command, in: "\(searchPath):/usr/sbin:/sbin") != nil
  }
}

extension Architecture {
  /// Whether this machine's processor runs binaries of this architecture.
  var runsHere: Bool {
    #if arch(x86_64)
    self == .amd64 || self == .x86
    #elseif arch(arm64)
    self == .arm64
    #else
    false
    #endif
  }
}
