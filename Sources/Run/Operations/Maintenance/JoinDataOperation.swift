// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import PKI
import Platform
import Resources
import Spec
import Values

/// Renders the user data of open groups.
package struct JoinDataOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Returns the text of each file, by its path below the output directory.
  /// - Throws: `Failure` if the cluster has no keys yet, or if the SSH key of a group is unknown.
  package func run() async throws -> [(path: String, text: String)] {
    let cluster: ClusterSpec = session.cluster
    let missing: Failure = Failure(
      .state,
      "the user data needs the keys of the cluster, which \(session.state.path) lacks",
      remedy: "run `kubewright up` first, or `kubewright state pull`"
    )
    guard session.state.hasAuthorities else { throw missing }
    let pki: PKIBundle = try await session.stateReader.store.loadForLogin(cluster: cluster).bundle
    if cluster.maintenance.generatesKey, pki.serviceKey == nil { throw missing }
    var files: [(path: String, text: String)] = []
    for group in cluster.openGroups {
      let keys: [String] = try await keys(of: group, generated: pki.serviceKey)
      guard let script = JoinScript(group, of: cluster, pki: pki, keys: keys) else { throw missing }
      files.append(("groups/\(group.name)/user-data", script.cloudConfig))
      files.append(("groups/\(group.name)/join.sh", script.text))
    }
    return files
  }

  /// Notes in the cluster what the user data depends on, so that `status` can tell when it is outdated.
  package func record() async throws {
    let cluster: ClusterSpec = session.cluster
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    var rendered: [String: RenderedUserData] = [:]
    for group in cluster.openGroups {
      rendered[group.name] = clients.pki.flatMap { RenderedUserData(group, of: cluster, pki: $0) }
    }
    try await MaintenanceStatus.write(rendered, as: .userData, to: clients)
  }

  private func keys(of group: OpenGroup, generated: ServiceKey?) async throws -> [String] {
    var keys: [String] = group.authorizedKeys
    if keys.isEmpty, let file = group.template.ssh?.identityFile {
      keys = [try await publicKey(of: file, for: group)]
    }
    if let file = session.cluster.maintenance.service?.identityFile {
      keys.append(try await publicKey(of: file, for: group))
    }
    guard !keys.isEmpty else {
      throw Failure(.invalidInput, "the group \(group.name) has no SSH key", remedy: remedy(group))
    }
    return keys.distinct + (generated.map { [AuthorizedKey.line(of: $0.publicKey)] } ?? [])
  }

  private func publicKey(of file: String, for group: OpenGroup) async throws -> String {
    let derived: String = try await LocalCommand("ssh-keygen", "-y", "-P", "", "-f", file).outcome()
      .output
    let saved: Data = FileManager.default.contents(atPath: file + ".pub") ?? Data()
    for text in [derived, String(decoding: saved, as: UTF8.self)] {
      if case .key(let key)? = HostKeyRule(String(text.prefix { !$0.isNewline })) { return key }
    }
    throw Failure(
      .invalidInput,
      "cannot find the public key of \(file)",
      remedy: "save it as \(file).pub, or \(remedy(group))"
    )
  }

  private func remedy(_ group: OpenGroup) -> String {
    "set spec.groups.\(group.name).join.authorizedKeys"
  }
}
