// SPDX-License-Identifier: Apache-2.0

package import Engine
import Essentials
import Facts
import Platform
import Spec
package import Transport
import Values

/// Logs in to hosts, and writes the spec of a new cluster on them.
///
/// It changes nothing on the hosts.
package struct InitOperation: Sendable {
  private let name: String
  private let release: ReleaseChoice
  private let file: String
  private let events: EventSink

  /// `name` and `release` are the cluster's, and `file` is the path of its spec.
  package init(
    name: String,
    release: ReleaseChoice,
    file: String,
    events: @escaping EventSink
  ) {
    self.name = name
    self.release = release
    self.file = file
    self.events = events
  }

  /// Writes the spec for the hosts of `fleet`, and closes the connections to them.
  ///
  /// `confirm` gets the host keys that SSH does not know, and throws unless the user trusts them.
  /// - Throws: `Failure` or `Failures` with everything that prevents it; nothing is written then.
  package func run(
    on fleet: Fleet,
    confirm: ([UnknownHostKey]) async throws -> Void
  ) async throws -> NewCluster {
    try Self.requireFree(file)
    try await UnknownHostKey.record(
      for: fleet.members.compactMap { $0.transport as? OpenSSHTransport },
      confirm: confirm
    )
    var hosts: [NewCluster.Host]
    do {
      hosts = try await read(fleet)
    } catch {
      await fleet.close()
      throw error
    }
    await fleet.close()
    let checkout = Checkout(ofSpec: file)
    for (index, host) in hosts.enumerated() {
      hosts[index].ssh.identityFile = host.ssh.identityFile.map { checkout.portable($0) }
    }
    let cluster = try NewCluster(name: name, release: release, hosts: hosts)
    let errors = SpecReader.read(text: cluster.text, file: file).diagnostics
      .filter { $0.severity == .error }
    guard errors.isEmpty else {
      throw Failure(
        .invalidInput,
        "the spec for these hosts would not be valid",
        why: errors.map { "\($0.keyPath): \($0.message)" }.joined(separator: "\n"),
        remedy: "change the arguments, or start from `kubewright init > cluster.yaml`"
      )
    }
    // Check again, because the SSH logins may have taken minutes.
    try Self.requireFree(file)
    try checkout.ignoreSecrets(and: hosts.compactMap(\.ssh.identityFile))
    try AtomicFile.write(Array(cluster.text.utf8), to: file, mode: 0o644)
    return cluster
  }

  /// Fails if `file` exists, unless it is empty, as with `kubewright init HOST > cluster.yaml`.
  static func requireFree(_ file: String, remedy: String = "name another file with --file") throws {
    guard let found = try? FileManager.default.attributesOfItem(atPath: file) else { return }
    let isEmpty = found[.type] as? FileAttributeType == .typeRegular && found[.size] as? UInt64 == 0
    guard isEmpty else {
      throw Failure(.invalidInput, "\(file) exists already", remedy: remedy)
    }
  }

  private func read(_ fleet: Fleet) async throws -> [NewCluster.Host] {
    await events(.connecting)
    do {
      let found = try await fleet.all { try await Self.read($0) }
      return fleet.members.compactMap { found[$0.spec.name] }
    } catch let all as Failures where all.failures.contains(where: { $0.kind == .unreachable }) {
      // Add advice for `init`: the usual remedies refer to a spec, which the user does not have
      // yet.
      let advice = Failure(
        .unreachable,
        "\(file) was not written",
        remedy: "make `ssh -t USER@HOST sudo true` work for each host, and run the command again; "
          + "`kubewright init --help` shows how to name a port, a key and a jump host"
      )
      throw Failures(all.failures + [advice])
    }
  }

  private static func read(_ member: Fleet.Member) async throws -> NewCluster.Host {
    guard var ssh = member.spec.ssh, let transport = member.transport as? OpenSSHTransport else {
      throw Failure(.internalError, "init reaches hosts only by SSH")
    }
    ssh.hostKey = try await transport.verifiedHostKey()
    let facts = try await member.access.probe().facts
    return NewCluster.Host(
      argument: member.spec.name,
      ssh: ssh,
      facts: facts,
      networks: try await member.networks()
    )
  }
}
