// SPDX-License-Identifier: Apache-2.0

import Planner
package import Spec
import Values

/// A `kubewright revoke` that has not finished.
package struct RevocationRecord: Sendable, Equatable, Codable {
  /// Each stage changes the keys, and then distributes them to the hosts.
  package enum Stage: String, Sendable, Codable, CaseIterable {
    case isolating, trusting, signingServers, switching, signing, distrusting
  }

  package var hosts: [String]
  package var includesOperator: Bool
  /// Whether a revoked host or operator had more credentials than a worker's certificates.
  package var replacesAllKeys: Bool
  /// The most recently started stage.
  package var stage: Stage = .isolating
  /// Whether the stages run a second time.
  ///
  /// That is necessary if the revoked party may also have the new keys of an unfinished rotation.
  package var repeats: Bool = false

  package init(hosts: [String], includesOperator: Bool, replacesAllKeys: Bool) {
    self.hosts = hosts
    self.includesOperator = includesOperator
    self.replacesAllKeys = replacesAllKeys
  }

  package var command: String {
    (["kubewright revoke"] + hosts.map { "--host \($0)" }
      + (includesOperator ? ["--operator"] : []))
      .joined(separator: " ")
  }
}

/// A host that has left the cluster; its certificates are still valid.
package struct RemovedHost: Sendable, Equatable, Codable {
  package let roles: [Role]
  fileprivate let login: String
  /// The open group that it was a member of.
  package let group: String?
  /// True if its machine was wiped or its keys were revoked.
  let hasLostKeys: Bool?
}

extension StateRecord {
  mutating func noteRemoved(_ names: [String], withoutKeys: Bool = false) {
    for host in hosts where names.contains(host.name) {
      let removed: RemovedHost = RemovedHost(
        roles: host.roles,
        login: host.spec.login,
        group: host.membership?.group,
        hasLostKeys: withoutKeys ? true : nil
      )
      removedHosts = (removedHosts ?? [:]).merging([host.name: removed]) { $1 }
      guard host.membership != nil else { continue }
      departedMembers = (departedMembers ?? []).filter { $0 != host.name } + [host.name]
    }
  }

  /// Whether a machine with this name and host key was removed from an open group.
  package func wasMember(_ name: String, hostKey: String) -> Bool {
    removedHosts?[name].map { $0.group != nil && $0.login.hasSuffix(" \(hostKey)") } ?? false
  }

  /// Whether a host may run etcd or an API server, whatever the host itself reports.
  func mayServe(_ host: HostSpec) -> Bool {
    host.roles != [.worker] || hosts.isEmpty || etcd.initialClusters[host.name] != nil
      || hosts.contains { $0.name == host.name && $0.roles != [.worker] }
  }

  /// Returns how to verify the SSH key of a host with `accept-new`; nil means to use known_hosts.
  ///
  /// A known or revoked machine is never trusted on first use again. It keeps the rule that last
  /// verified it.
  package func hostKey(of host: HostSpec) -> String? {
    if let known = hosts.first(where: { $0.name == host.name && $0.hasLogin(of: host) }) {
      return known.ssh.hostKey
    }
    var bare: HostSpec = host
    bare.ssh?.hostKey = nil
    for login in revokedLogins ?? [] {
      if login == bare.login { return nil }
      guard login.hasPrefix(bare.login + " ") else { continue }
      if let rule = HostKeyRule(String(login.dropFirst(bare.login.count))) {
        return rule.description
      }
    }
    return host.ssh?.hostKey
  }

  /// Rejects an outdated spec that would make a run send new keys to a revoked machine.
  func requireUnrevoked(_ specs: [HostSpec]) throws {
    let logins: [String] = revokedLogins ?? []
    guard let host = specs.first(where: { logins.contains($0.login) }) else { return }
    throw Failure(
      .state,
      host: host.name,
      "was revoked, and must not get new keys",
      why: "the spec has the host with the same name and login as before `kubewright revoke`",
      remedy:
        "use the newest spec; to use the machine again, reinstall its operating system, and give "
        + "the host another name or set its new ssh.hostKey"
    )
  }
}

extension HostSpec {
  fileprivate var login: String {
    [name, ssh?.address, ssh?.port.map(String.init), ssh?.hostKey].compactMap(\.self)
      .joined(separator: " ")
  }
}

extension StateDirectory {
  /// Returns the revoked hosts, whose reports must not be trusted although their certificates still
  /// work.
  package func revokedHosts(outside cluster: ClusterSpec) throws -> Set<String> {
    distrusted.union(try read().revocation?.hosts ?? []).subtracting(cluster.hosts.map(\.name))
  }

  /// Records a revocation's progress, and forgets the SSH settings of its hosts.
  package func record(revocation: RevocationRecord) throws {
    try update { record in
      record.revocation = revocation
      record.noteRemoved(revocation.hosts)
      let logins: [String] = revocation.hosts.compactMap { record.removedHosts?[$0]?.login }
      if !logins.isEmpty {
        record.revokedLogins = Set((record.revokedLogins ?? []) + logins).sorted()
      }
    }
    try forgetHosts(revocation.hosts, withoutKeys: true)
  }
}
