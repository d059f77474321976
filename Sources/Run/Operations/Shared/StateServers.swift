// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import Spec
import Transport
import Values

/// The hosts that store the shared state.
struct StateServers: Sendable {
  private let session: ClusterSession
  /// Whether scripts first check that the host belongs to this cluster.
  ///
  /// False for `state pull`, which changes no host and checks the cluster identity of the downloaded
  /// state instead.
  private let checksOwner: Bool

  init(_ session: ClusterSession, checksOwner: Bool = true) {
    self.session = session
    self.checksOwner = checksOwner
  }

  /// The control plane hosts, and the etcd hosts if they copy the state along with their snapshots.
  var names: [String] {
    let roles: [Role] =
      [.controlPlane] + (session.cluster.copiesState ? [.etcd] : [])
    return roles.flatMap { session.cluster.hosts(with: $0).map(\.name) }.distinct
  }

  /// Returns the version on each server that answers, or on each of `hosts`.
  /// - Throws: `Failure` if none answers.
  func versions(on hosts: [String]? = nil) async throws -> [String: Int] {
    let outcomes: Fleet.Outcomes<Int> = try await session.fleet.each(of: hosts ?? names, version)
    let found: [String: Int] = outcomes.compactMapValues { try? $0.get() }
    if found.isEmpty, let first = outcomes.failures().min(by: { $0.key < $1.key }) {
      throw first.value
    }
    return found
  }

  /// Returns the versions of the first majority that answers, so that a dead server delays no command.
  ///
  /// It skips a server whose SSH host key is not recorded yet, because a newer state may have that key.
  func promptVersions() async throws -> (versions: [String: Int], isMajority: Bool) {
    let members: [Fleet.Member] = names.compactMap { session.fleet[$0] }.filter {
      $0.spec.ssh?.trustsFirstKey != true
    }
    let found: [String: Int] = await withTaskGroup(of: (String, Int?).self) { group in
      for member in members { group.addTask { (member.spec.name, try? await version(on: member)) } }
      var found: [String: Int] = [:]
      // A new or reset server has no state, and so does not count.
      while 2 * found.values.count(where: { $0 > 0 }) <= members.count,
        let (host, version) = await group.next()
      {
        found[host] = version
      }
      group.cancelAll()
      return found
    }
    try Task.checkCancellation()
    return (found, 2 * found.count > members.count)
  }

  private func version(on member: Fleet.Member) async throws -> Int {
    Int(try await run(SharedStateScripts.version, on: member).standardOutput.filter(\.isNumber))
      ?? 0
  }

  func content(of version: Int, on member: Fleet.Member) async throws -> Data {
    let result: ScriptResult = try await run(SharedStateScripts.content(of: version), on: member)
    let text: String = result.standardOutput.filter { !$0.isWhitespace }
    guard result.exitCode == 0, let bytes = Data(base64Encoded: text) else {
      let host: String = member.spec.name
      throw Failure(.step, host: host, "cannot read the shared state", why: result.standardError)
    }
    return bytes
  }

  /// If an interrupted run's upload reached a host, records that version locally.
  func settle() async throws {
    let state: StateDirectory = session.state
    guard let record = try state.shared(), let sent = record.sent else { return }
    let next: Int = record.version + 1
    let found: [String: Int] = (try? await versions()) ?? [:]
    for host in found.keys.sorted() where found[host] == next {
      guard let member = session.fleet[host], let file = try? await content(of: next, on: member),
        let digest = sent[Digest(of: file).hex]
      else { continue }
      return try state.record(shared: SharedRecord(version: next, digest: digest, key: record.key))
    }
  }

  func run(_ script: String, on member: Fleet.Member) async throws -> ScriptResult {
    try await (checksOwner ? session.stateReader.owned(member) : member).transport
      .run(script: script, deadline: .seconds(60), onLine: { _ in })
  }
}
