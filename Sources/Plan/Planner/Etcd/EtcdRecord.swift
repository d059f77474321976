// SPDX-License-Identifier: Apache-2.0

package import Components
package import Spec
package import Values

/// The lifecycle phase of the etcd cluster.
package enum EtcdPhase: String, Sendable, Codable {
  case none
  /// The initial members are chosen, and have not had quorum yet.
  case bootstrapping = "founding"
  /// `adopt` has found data, and no run has looked at its members yet.
  case adopted
  case running
  /// A restore has set the data aside, and the restored member has not served yet.
  case restoring
}

/// The state directory's record of etcd; only `after` changes its phase and its identity.
package struct EtcdRecord: Sendable, Equatable, Codable {
  package private(set) var phase: EtcdPhase
  package private(set) var identity = EtcdIdentity()
  /// etcd's initial cluster on each host, by host name.
  package var initialClusters: [String: EtcdInitialCluster]
  /// The directories of data that `adopt` found outside of /var/lib/etcd, by host name.
  package var adoptedData: [String: String]?
  /// Hosts that an unfinished run was adding, and that may not be voting members yet.
  package var learners: [String]?
  /// The Kubernetes release that used the data at the end of the last run, if known.
  package var release: KubernetesVersion?
  /// True if a reset marked the cluster as removed, but reached no etcd host, so it may still run.
  private var isAbandoned: Bool?

  package init(
    _ phase: EtcdPhase = .none,
    initialClusters: [String: EtcdInitialCluster] = [:],
    adoptedData: [String: String]? = nil
  ) {
    self.phase = phase
    self.initialClusters = initialClusters
    self.adoptedData = adoptedData
  }

  /// Whether there is data that an empty cluster must not replace.
  package var isFormed: Bool { phase != .none && phase != .bootstrapping }

  /// Whether a cluster with these credentials was created and never reset.
  package var mayStillRun: Bool { isFormed || isAbandoned == true }

  package enum Event: Sendable {
    /// These hosts bootstrap an empty cluster for the Kubernetes cluster of this name.
    case found([HostSpec], name: String)
    case adopt(directories: [String: String]?)
    /// A run has read the ID of the etcd cluster from the hosts.
    case identify(EtcdIdentity)
    /// The members have had quorum.
    case serve
    /// All data is set aside, and `seed` will bootstrap a new cluster from a snapshot.
    case restore(seed: HostSpec, token: String, replacing: [String])
    /// A reset has deleted the data on these hosts.
    ///
    /// With `all`, recorded members whose hosts have left the spec are forgotten too. `elsewhere`
    /// means that none of the wiped machines is known to have had a member.
    case reset([String], all: Bool, elsewhere: Bool = false)
  }

  package func after(_ event: Event) -> Self {
    var next = self
    switch event {
    case .found(let hosts, let name):
      let replaced = Set(
        identity.replaced + [phase == .bootstrapping ? nil : identity.id].compactMap(\.self)
      )
      // With the same token, the same hosts would get the ID of the previous cluster.
      let token = replaced.isEmpty ? nil : "\(name)-\(Digest(of: replaced.sorted().joined()).short)"
      let id = EtcdIdentity.id(of: hosts.map(Etcd.peerURL), token: token ?? name)
      next = Self(.bootstrapping)
      next.identity = EtcdIdentity(id: id, replaced: replaced)
      var initial = EtcdInitialCluster.bootstrapping(hosts, token: token)
      initial.isGuarded = true
      for host in hosts { next.initialClusters[host.name] = initial }
    case .adopt(let directories):
      next = Self(.adopted, adoptedData: directories)
    case .identify(let found):
      next.identity = found
      next.isAbandoned = nil
      next.phase = [.none: .bootstrapping, .adopted: .running][phase] ?? phase
    case .serve:
      next.phase = .running
    case .restore(let seed, let token, let previous):
      let id = EtcdIdentity.id(of: [Etcd.peerURL(of: seed)], token: token)
      next = Self(.restoring, initialClusters: [seed.name: .restored(on: seed)])
      next.identity = EtcdIdentity(id: id, replaced: previous)
    case .reset(let hosts, let all, let elsewhere) where isFormed:
      next.initialClusters = initialClusters.filter { !all && !hosts.contains($0.key) }
      if all || phase != .adopted && next.initialClusters.isEmpty { next.phase = .none }
      if elsewhere, !next.isFormed { next.isAbandoned = true }
    case .reset(_, let all, let elsewhere):
      if all, !elsewhere { next.isAbandoned = nil }
    }
    return next
  }

  /// Returns the directory in which `adopt` found the data of `host`, if that data is still
  /// current.
  ///
  /// A member that has rejoined since has new data, so the directory may hold an outdated copy.
  package func adoptedData(of host: String) -> String? {
    phase == .adopted || isFormed && initialClusters[host]?.state == .new ? adoptedData?[host] : nil
  }
}
