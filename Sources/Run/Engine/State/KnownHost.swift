// SPDX-License-Identifier: Apache-2.0

import Essentials
import Facts
package import Planner
import Platform
package import Spec
package import Values

/// The data needed to find a host after it is removed from the spec.
package struct KnownHost: Sendable, Equatable, Codable {
  package var name: String
  package var ssh: SSHSpec
  package var nodeIP: IPAddress
  /// In the order of `Role.allCases`.
  package var roles: [Role]
  /// Whether the user has confirmed the host's removal, which has not finished yet.
  package var isLeaving = false
  /// The ID of its machine; nil until a run has read or assigned the ID.
  package var machine: String?
  /// The host's membership in an open group; nil for a host that the spec lists.
  package var membership: Membership?

  /// Returns nil for the local machine, so that it is reset only on explicit request.
  package init?(_ host: HostSpec) {
    guard let ssh = host.ssh else { return nil }
    name = host.name
    self.ssh = ssh
    nodeIP = host.nodeIP
    roles = Role.allCases.filter(host.roles.contains)
    membership = host.membership
  }

  package var spec: HostSpec {
    HostSpec(name: name, ssh: ssh, nodeIP: nodeIP, roles: Set(roles))
  }

  /// Whether `facts` come from this host's machine, and not from another machine at its address.
  func isMachine(with facts: HostFacts, in observedState: ObservedState) -> Bool {
    guard facts.manifestCluster == observedState.cluster.name,
      facts.clusterCA == observedState.authority
    else {
      return false
    }
    guard let identity = facts.identity else {
      return !observedState.facts.values.contains(where: facts.isSameSystem)
        && !observedState.cluster.hosts.contains(where: hasLogin)
    }
    // If a host of the spec has the same identity, the machine is being renamed, not removed.
    return identity == MachineIdentity(id: machine ?? identity.id, host: name)
      && !observedState.facts.values.contains { $0.identity == identity }
  }

  /// Returns whether the probed `host` is the recorded machine, or was replaced by it.
  ///
  /// A missing identity does not prove a match: a replaced machine has none if it has been down
  /// since before Kubewright began to write identities.
  func holder(for host: HostSpec, with facts: HostFacts) -> HostRemoval.Holder {
    guard let machine, facts.manifestCluster != nil, facts.identity?.id != machine,
      !hasLogin(of: host)
    else { return .same(nodeIP) }
    return .successor(nodeIP)
  }

  /// Whether `host` has this host's SSH address and `nodeIP`.
  ///
  /// The `nodeIP` alone is not enough, because private networks often use the same addresses.
  func isAt(_ host: HostSpec) -> Bool { hasLogin(of: host) && host.nodeIP == nodeIP }

  package func hasLogin(of host: HostSpec) -> Bool {
    host.ssh?.port == ssh.port && host.ssh?.address == ssh.address
  }
}

/// How the hosts of a reset relate to the recorded etcd cluster.
package enum ResetScope: Sendable {
  case member
  /// etcd has moved from these hosts to other hosts, as in a restore.
  case previousMembers
  case noMember
}

extension StateRecord {
  /// Returns the recorded control plane hosts that no longer have that role in `specs`.
  ///
  /// Their machine IDs are cleared, because the machines may have been replaced.
  func previousControlPlanes(among specs: [HostSpec]) -> [KnownHost] {
    specs.filter { !$0.roles.contains(.controlPlane) }.compactMap { spec in
      guard var known = hosts.first(where: { $0.name == spec.name && $0.hasLogin(of: spec) }),
        known.roles.contains(.controlPlane)
      else { return nil }
      known.roles = [.controlPlane]
      known.machine = nil
      known.isLeaving = false
      return known
    }
  }

  /// Returns the IDs of the machines that were at the addresses of each of `specs`.
  func machines(at specs: [HostSpec]) -> [String: Set<String>] {
    var found: [String: Set<String>] = [:]
    for spec in specs {
      let known: [KnownHost] = hosts.filter { $0.nodeIP == spec.nodeIP || $0.hasLogin(of: spec) }
      found[spec.name] = Set(known.compactMap(\.machine))
    }
    return found
  }
}

extension StateDirectory {
  /// The hosts of the current and earlier specs, sorted by name.
  package func knownHosts() throws -> [KnownHost] {
    try read().hosts.filter { !distrusted.contains($0.name) }
  }

  /// Returns the SSH settings of the hosts that have left the spec, as this machine can use them.
  ///
  /// Another operator may have recorded an identity file that does not exist on this machine. The
  /// identity file of a current host is used instead.
  package func previousLogins(of cluster: ClusterSpec) throws -> [HostSpec] {
    let present: [SSHSpec] = cluster.hosts.compactMap(\.ssh)
    return try previousHosts(of: cluster).map { known in
      var host: HostSpec = known.spec
      guard let key = known.ssh.identityFile else { return host }
      let path: String = ClusterSpec.resolved(key, besideSpec: specPathPrefix, home: Self.home)
      let alike: SSHSpec? = present.first { $0.user == known.ssh.user } ?? present.first
      host.ssh?.identityFile = access(path, F_OK) == 0 ? path : alike?.identityFile
      return host
    }
  }

  /// The absolute path of the spec's directory, with a trailing slash.
  private var specPathPrefix: String {
    let parts: [Substring] = path.split(separator: "/", omittingEmptySubsequences: false).dropLast(
      2
    )
    let named: String = parts.map { $0 + "/" }.joined()
    return named.hasPrefix("/")
      ? named : "\(FileManager.default.currentDirectoryPath)/\(named == "./" ? "" : named)"
  }

  private static var home: String { ProcessInfo.processInfo.environment["HOME"] ?? "/root" }

  /// Makes a path relative to the spec's directory or to `~`, so that it works in other checkouts.
  private func portable(_ file: String) -> String {
    if file.hasPrefix(specPathPrefix) { return String(file.dropFirst(specPathPrefix.count)) }
    return file.hasPrefix(Self.home + "/") ? "~" + file.dropFirst(Self.home.count) : file
  }

  package func record(knownHosts: [KnownHost]) throws {
    var hosts: [KnownHost] = knownHosts.sorted { $0.name < $1.name }
    for index in hosts.indices {
      hosts[index].ssh.identityFile = hosts[index].ssh.identityFile.map(portable)
    }
    try update { $0.hosts = hosts }
  }

  /// Returns the known hosts that have left the spec.
  ///
  /// It omits a host whose `nodeIP` now belongs to another host of the spec. Such a host was
  /// renamed or is gone; `ObservedState.displacedNodes` shows which.
  package func previousHosts(of cluster: ClusterSpec) throws -> [KnownHost] {
    try knownHosts().filter { known in
      !cluster.hosts.contains { $0.name == known.name || $0.nodeIP == known.nodeIP }
    }
  }

  /// Returns whether a reset includes current etcd members, only previous ones, or none.
  ///
  /// It also consults the record, because an interrupted reset may have wiped the hosts' data
  /// already.
  package func reach(of observedState: ObservedState) throws -> ResetScope {
    let hosts: [HostSpec] = try observedState.departures.filter { !$0.isReplaced }.map(\.host)
      .filter {
        let facts: HostFacts? = observedState.facts[$0.name]
        if let facts, facts.holdsEtcdData, facts.manifestCluster != nil { return true }
        return try knowsMember(at: $0)
      }
    guard !hosts.isEmpty else { return .noMember }
    let record: EtcdRecord = try etcd()
    guard record.isFormed, !record.initialClusters.isEmpty else { return .member }
    return hosts.contains { record.initialClusters[$0.name] != nil } ? .member : .previousMembers
  }

  /// Whether `host` has the addresses of a recorded host with the role etcd.
  private func knowsMember(at host: HostSpec) throws -> Bool {
    try knownHosts().contains { $0.roles.contains(.etcd) && $0.isAt(host) }
  }

  /// Adds the hosts of the spec.
  ///
  /// Until `up` is done, hosts whose address changes keep their previous address here, because etcd
  /// members know only that address. A previous control plane host keeps its role until a run has
  /// removed its API server.
  func recordHosts(of observedState: ObservedState, at milestone: Step.Milestone) throws {
    let known: [KnownHost] = try knownHosts()
    let isDone: Bool = milestone != .agreed
    let hosts: [KnownHost] = observedState.cluster.hosts.compactMap(KnownHost.init).map { host in
      var host = host
      let before: KnownHost? = known.first { $0.name == host.name }
      if !isDone { host.nodeIP = before?.nodeIP ?? host.nodeIP }
      let isUnchanged: Bool = !isDone || observedState.skipped[host.name] != nil
      let keepsAPIServer: Bool =
        isUnchanged
        ? before?.roles.contains(.controlPlane) == true
        : milestone == .restored && observedState.hasAPIServerUnit(host.name)
      if keepsAPIServer {
        host.roles = Role.allCases.filter((host.roles + [.controlPlane]).contains)
      }
      host.machine = observedState.identity(of: host.name)?.id ?? before?.machine
      return host
    }
    // A renamed machine has not left.
    let staying = Set<String>(hosts.compactMap(\.machine))
    let previous: [KnownHost] = try previousHosts(of: observedState.cluster)
    try record(knownHosts: previous.filter { $0.machine.map(staying.contains) != true } + hosts)
    if isDone { try update { $0.forgetAdoptedKubelets(except: Array(observedState.skipped.keys)) } }
    let removed: [String: RemovedHost] = try read().removedHosts ?? [:]
    let rest: [String: RemovedHost] = removed.filter { gone in
      !hosts.contains { $0.name == gone.key }
    }
    if rest != removed { try update { $0.removedHosts = rest.isEmpty ? nil : rest } }
  }

  /// Records that the user has agreed to remove these hosts.
  package func recordLeaving(_ names: [String]) throws {
    try update { record in
      for index in record.hosts.indices where names.contains(record.hosts[index].name) {
        record.hosts[index].isLeaving = true
      }
    }
  }

  /// `withoutKeys` says that the machines were wiped, or that their keys are revoked.
  package func forgetHosts(_ names: [String], withoutKeys: Bool = false) throws {
    try update { record in
      record.noteRemoved(names, withoutKeys: withoutKeys)
      record.hosts.removeAll { names.contains($0.name) }
      // Keep the addresses: unattended runs use the last confirmed spec, which may still list these
      // hosts. Clearing the source makes `up` look the address up again.
      for name in names { record.chosenAddresses?[name]?.source = nil }
      for name in names { record.set(baseline: nil, of: name) }
    }
  }
}
