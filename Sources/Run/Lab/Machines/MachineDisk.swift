// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// Creates the disk of a machine, with the files that only this machine has.
struct MachineDisk: Sendable {
  let topology: Topology
  let machine: Machine
  let ports: [LabNetwork.Port]
  let directory: MachineDirectory
  let labDirectory: LabDirectory

  /// Creates the disk on top of the root file system at `lower`, unless it exists.
  ///
  /// Changes to the topology and its configurations take effect at a switch's next boot. The disk
  /// of a machine is not changed any more.
  /// - Throws: `Failure` (`state`) if it was made from another root file system.
  func make(over lower: String, key: String) async throws {
    if let made = Files.text(directory.madeFrom) {
      guard made == key else {
        throw Failure(
          .state,
          host: machine.name,
          "its disk was made from another root file system",
          why: "it was made from \(made), but the topology now needs \(key)",
          remedy:
            "create the hosts again; their data is lost: kubewright lab down; kubewright lab up"
        )
      }
      if machine.system.isSwitch { try await writeSeed(lower) }
      return
    }
    // An interrupted run may have left files.
    try await LocalCommand("rm", "-rf", "--one-file-system", directory.path).run(
      "remove \(directory.path)",
      host: machine.name
    )
    for path in [directory.path, directory.root] { try Files.makeDirectory(path, mode: 0o755) }
    guard symlink(lower, directory.lower) == 0 else {
      throw Failure(.state, host: machine.name, "cannot create the link \(directory.lower)")
    }
    try Files.makeDirectory(directory.seed + "/etc/ssh", mode: 0o755)
    try await LocalCommand(
      ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", machine.name, "-f", directory.hostKey]
    ).run("create the host key", host: machine.name)
    try Files.writeUnsynced(
      Self.machineID() + "\n",
      to: directory.seed + "/etc/machine-id",
      mode: 0o444
    )
    try await writeSeed(lower)
    try await machine.kind.makeDisk(in: directory)
    try Files.writeUnsynced(key, to: directory.madeFrom)
  }

  private func writeSeed(_ lower: String) async throws {
    let seed = MachineSeed(
      topology: topology,
      machine: machine,
      ports: ports,
      loginKey: Files.text(labDirectory.publicKey) ?? "",
      lower: { Files.text("\(lower)/\($0)") }
    )
    for file in seed.files { try file.write(below: directory.seed) }
    try await LocalCommand("sh", "-s", directory.seed, lower, seed.home).run(
      "set the owners of the machine's files",
      host: machine.name,
      input: Self.owners
    )
  }

  /// `sh -s SEED LOWER HOME`: files that are also in the root file system get its owner and mode,
  /// and the home directory belongs to the login user.
  static let owners = Shell.library(PackageResources.owners_sh)

  /// Returns 128 random bits in the format of machine-id(5).
  private static func machineID() -> String {
    Hex.encode((0..<16).map { _ in UInt8.random(in: 0...255) })
  }
}
