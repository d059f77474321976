// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Manages the SSH keys of a lab.
struct LabKeys: Sendable {
  let lab: LabContext

  /// Creates the SSH key for all hosts of the lab, unless it exists.
  func makeKey() async throws {
    guard !Files.exists(lab.directory.publicKey) else { return }
    unlink(lab.directory.key)
    try await LocalCommand([
      "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", lab.names.lab, "-f", lab.directory.key,
    ]).run("create the lab's key")
  }

  /// Returns how to log in to a host of a running lab.
  func host(_ machine: Machine) throws -> LabHost {
    LabHost(
      name: machine.name,
      address: machine.address,
      user: machine.user,
      identityFile: lab.directory.key,
      knownHostsFile: lab.directory.knownHosts,
      hostKey: try hostKey(of: machine)
    )
  }

  /// Returns the lab's host keys in the format of known_hosts.
  func knownHosts() throws -> String {
    try lab.topology.machines.map { "\($0.name),\($0.address) \(try hostKey(of: $0))\n" }.joined()
  }

  private func hostKey(of machine: Machine) throws -> String {
    let path = lab.directory.directory(of: machine.name).hostKey + ".pub"
    let words = Files.text(path)?.split(whereSeparator: \.isWhitespace) ?? []
    guard words.count >= 2 else {
      throw Failure(
        .state,
        host: machine.name,
        "it has no host key yet",
        why: "there is no \(path)",
        remedy: "start the lab first: kubewright lab up"
      )
    }
    return "\(words[0]) \(words[1])"
  }
}
