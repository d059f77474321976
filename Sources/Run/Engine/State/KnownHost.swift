// SPDX-License-Identifier: Apache-2.0

import Facts
package import Planner
import Platform
package import Spec
package import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// The data needed to find a host after it has left the spec.
package struct KnownHost: Sendable, Equatable, Codable {
  package var name: String
  package var ssh: SSHSpec
  package var nodeIP: IPAddress
  /// In the order of `Role.allCases`.
  package var roles: [Role]
  /// Whether the user has agreed to remove it, and that is not done.
  package var isLeaving = false
  /// The ID of its machine; nil until a run has found or given one.
  package var machine: String?
  /// nil for a host of the file.
  package var membership: Membership?

  /// nil for the machine that runs Kubewright, which resets itself only if asked.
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

  /// Whether `facts` are those of this host's machine, and not of another one at its address.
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
    // `up` may be about to rename the host.
    return identity == MachineIdentity(id: machine ?? identity.id, host: name)
      && !observedState.facts.values.contains { $0.identity == identity }
  }

  /// Compares its machine with the one that a spec has under its name.
  ///
  /// A previous machine has no identity if it was down since before Kubewright wrote them.
  func holder(for host: HostSpec, with facts: HostFacts) -> HostRemoval.Holder {
    guard let machine, facts.manifestCluster != nil, facts.identity?.id != machine,
      !hasLogin(of: host)
    else { return .same(nodeIP) }
    return .successor(nodeIP)
  }

  /// Whether `host` has both of its addresses; private networks often repeat a `nodeIP`.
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
  /// Returns the control planes that `specs` have without that role; their machines may be new.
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
  /// The hosts of this and of earlier specs, sorted by name.
  package func knownHosts() throws -> [KnownHost] {
    try read().hosts.filter { !distrusted.contains($0.name) }
  }

  /// Returns the SSH settings of the hosts that have left the spec, as this machine can use them.
  ///
  /// Another operator may have recorded a key that is not here. Then a key of the spec takes its
  /// place.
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

  /// With a final slash, as the paths of the spec begin.
  private var specPathPrefix: String {
    let parts: [Substring] = path.split(separator: "/", omittingEmptySubsequences: false).dropLast(
      2
    )
    let named: String = parts.map { $0 + "/" }.joined()
    return named.hasPrefix("/")
      ? named : "\(FileManager.default.currentDirectoryPath)/\(named == "./" ? "" : named)"
  }

  private static var home: String { ProcessInfo.processInfo.environment["HOME"] ?? "/root" }

  /// Returns a path of the spec as every checkout can resolve it.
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
  /// A host whose `nodeIP` another host has was renamed or is gone: `ObservedState.displacedNodes`
  /// shows which.
  package func previousHosts(of cluster: ClusterSpec) throws -> [KnownHost] {
    try knownHosts().filter { known in
      !cluster.hosts.contains { $0.name == known.name || $0.nodeIP == known.nodeIP }
    }
  }

  /// Returns the hosts that have left the spec; none if the run bootstraps a cluster elsewhere,
  /// because they serve the original.
  func previousHosts(in observedState: ObservedState) throws -> [KnownHost] {
    let isCopy: Bool =
      try observedState.etcd?.reusesKeys == true
      && !knows(.controlPlane, among: observedState.cluster.hosts)
    return isCopy ? [] : try previousHosts(of: observedState.cluster)
  }

  /// Which hosts of etcd a reset reaches; an interrupted one may have wiped them already.
  package func reach(of observedState: ObservedState) throws -> ResetScope {
    let hosts: [HostSpec] = try observedState.departures.filter { !$0.isReplaced }.map(\.host)
      .filter {
        let facts: HostFacts? = observedState.facts[$0.name]
        if let facts, facts.holdsEtcdData, facts.manifestCluster != nil { return true }
        return try knows(.etcd, among: [$0])
      }
    guard !hosts.isEmpty else { return .noMember }
    let record: EtcdRecord = try etcd()
    guard record.isFormed, !record.initialClusters.isEmpty else { return .member }
    return hosts.contains { record.initialClusters[$0.name] != nil } ? .member : .previousMembers
  }

  /// Whether one of `specs` is where the record has a host with this role.
  private func knows(_ role: Role, among specs: [HostSpec]) throws -> Bool {
    try knownHosts().contains { $0.roles.contains(role) && specs.contains(where: $0.isAt) }
  }

  /// Adds the hosts of the spec.
  ///
  /// Until `up` is done, hosts that move keep their previous addresses here: the members of etcd know
  /// only those. A previous control plane keeps its role until a run has removed its API server.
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
    let previous: [KnownHost] = try previousHosts(in: observedState)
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

  package func forgetHosts(_ names: [String]) throws {
    try update { record in
      record.noteRemoved(names)
      record.hosts.removeAll { names.contains($0.name) }
      // The agreed spec may still have these hosts, so timers need their addresses.
      for name in names { record.chosenAddresses?[name]?.source = nil }
      for name in names { record.set(baseline: nil, of: name) }
    }
  }
}
