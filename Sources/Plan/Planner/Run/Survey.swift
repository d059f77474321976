// SPDX-License-Identifier: Apache-2.0

package import Components
package import Facts
package import Resources
package import Spec
package import Values

/// Why a cluster is read and changed.
package enum Intent: Sendable, CaseIterable {
  case up
  /// Credentials are about to be replaced, and nothing else may change with them.
  case rotate
  /// Certificates that are due are renewed, and nothing else changes.
  case renew
  case backUp
  case reset
  case reboot
  /// Up to a serving API; the run asks neither etcd nor the API what they have.
  case restore
  /// The data is back, and the other services start. It needs no chart and no manifest.
  case startRestored
  /// The restored cluster runs. It keeps the objects that the spec no longer has.
  case finishRestore
  /// New CAs replace lost ones, also without some servers, and nothing else changes.
  case recover

  package var followsRestore: Bool { self == .startRestored || self == .finishRestore }
}

/// Everything that was read from the state folder, the hosts and the cluster.
///
/// The properties are in the order in which they are read. Dictionaries are by host name.
package struct Survey: Sendable {
  /// The spec, at the release that this plan brings.
  package var cluster: ClusterSpec

  package var stateFolder = ""
  /// Whether the cluster needs keys that the state folder does not have.
  package var lacksKeys = false
  /// The version of the shared state in the state folder.
  package var sharedVersion = 0
  /// As `etcd` leaves it, once that is known.
  package var etcdRecord = EtcdRecord()
  /// The workers that an unfinished run has changed.
  package var changedWorkers: [String] = []
  /// How the hosts were that runs have changed, and have not found to be as well as before.
  package var baselines: [String: Baseline] = [:]
  /// The workers whose services have not worked since kube-proxy began to leave.
  package var uncheckedServices: [String] = []
  /// The addresses that hosts had before this run, if the spec has others.
  package var formerAddresses: [String: IPAddress] = [:]
  /// The IDs of the machines that earlier runs have found at the addresses of each host.
  package var recordedMachines: [String: Set<String>] = [:]
  package var rebootRecord: RebootRecord?
  /// The restore that is unfinished.
  package var restore: RestoreRecord?
  package var recovery: RecoveryPhase?

  package var facts: [String: HostFacts] = [:]
  /// The facts of hosts that a reset leaves alone, and whose names it has found on other machines.
  package var originals: [String: HostFacts] = [:]
  package var manifests: [String: [ManifestEntry]] = [:]
  /// Why the EC2 instance of a host is unknown.
  package var instanceProblems: [String: String] = [:]
  /// The hosts that this run leaves out, because they do not work.
  package var skipped: [String: Failure] = [:]
  /// What earlier runs have recorded of the hosts, if this one leaves out any.
  package var recordedFacts: [String: HostFacts] = [:]

  /// The digest of the CA that all hosts must trust; nil if Amazon EKS has it.
  package var authority: Digest?
  package var secretsKeys: [Digest] = []
  package var tokenKeys: [Digest] = []
  package var isSecretsKeyNew = false
  /// Whether a CA had expired before it was replaced, so that services may not work together until
  /// all have restarted.
  package var hasExpiredCA = false
  /// New and renewed credentials, as lines of the plan.
  package var newCredentials: [String] = []
  package var renewsAdmin = false
  package var eks: EKSMembership?
  /// Why EC2 did not describe some instances.
  package var undescribed: String?

  /// nil if no host belongs to the cluster yet, or if EKS runs it.
  package var running: RunningCluster?
  /// Whether nodes use an endpoint that does not lead to the API.
  package var isEndpointBroken = false
  /// The specs of the upgrades that are still ahead; the last is the user's.
  package var route: [ClusterSpec]
  package var etcd: EtcdPlan?
  /// What etcd says, for a reboot, which makes no plan for it.
  package var etcdMembers: [EtcdMember] = []
  package var etcdLeader: String?
  package var podSubnets: [String: PerFamily<CIDR>] = [:]
  /// The nodes that are not hosts of the spec.
  package var otherNodes: [OtherNode] = []

  package var hosts: [HostState] = []
  package var objects: [Stage: [ObjectChange]] = [:]
  /// Why the cluster cannot take some objects now.
  package var skippedObjects: [Failure] = []
  /// Whether the spec's own objects contain the pod network.
  package var bringsNetwork = false
  package var later: [LaterUpgrade] = []
  /// The binaries that the first of the later upgrades installs.
  package var nextBinaries: [String: [Binary]] = [:]
  /// The hosts that leave the cluster.
  package var departures: [Departure] = []
  /// The nodes of former hosts whose machines are gone.
  package var lostNodes: [String] = []
  /// Whether a part of the cluster does not answer, so that a later survey may find more.
  package var isPartial = false
  /// The nodes in the API, if pods may have to move; nil if it does not answer.
  package var nodes: [RunningCluster.Node]?
  /// Why no node can be drained in this run.
  package var drainObstacle: Drain.Obstacle?
  /// The volumes that only the nodes can serve which leave the cluster.
  package var strandedVolumes: [Loss] = []
  /// How many pods a drain would move, by node name.
  package var movingPods: [String: Int] = [:]
  /// The services in the API, if the spec takes addresses or node ports away.
  package var services: [ServerChanges.Service] = []
  /// What the API tells about the consequences for pods and clients.
  package var warnings: [String] = []

  package init(_ cluster: ClusterSpec) {
    self.cluster = cluster
    route = [cluster]
  }
}

extension Survey {
  /// The workers that this run changes and waits for.
  package var workers: [String] { names(with: .worker).filter { skipped[$0] == nil } }

  /// The control planes that this run changes and waits for.
  package var apiServers: [String] { names(with: .controlPlane).filter { skipped[$0] == nil } }

  package var outage: Outage { Outage(cluster, skipped) }

  /// The spec without the hosts that this run leaves out.
  package var working: ClusterSpec {
    var working = cluster
    working.hosts.removeAll { skipped[$0.name] != nil }
    return working
  }

  /// The skipped workers that are known to have no node.
  package var absent: Set<String> {
    let left = Set(names(with: .worker).filter { skipped[$0] != nil })
    return running?.nodes.map { left.subtracting($0.map(\.name)) } ?? []
  }

  /// The release that the cluster runs; nil if that is unknown.
  package var release: KubernetesVersion? { running?.releases.values.min() }

  /// Whether a member of etcd connects to the others from another address than its own.
  package var hasHiddenMember: Bool {
    cluster.hosts(with: .etcd).contains {
      (facts[$0.name] ?? recordedFacts[$0.name])?.hiddenAddresses?.contains($0.nodeIP) == true
    }
  }

  /// Whether anything differs from `cluster`.
  package var hasDifferences: Bool {
    !newCredentials.isEmpty || hosts.contains { !$0.changes.isEmpty }
      || objects.values.contains { !$0.isEmpty }
  }

  package func names(with role: Role) -> [String] { cluster.hosts(with: role).map(\.name) }

  package func nodeName(of host: String) -> String { facts[host]?.nodeName ?? host }

  /// Returns how the hosts change when they have what they should now, and then get `desired`.
  package func upgraded(to desired: [String: [StagedResource]]) -> [HostState] {
    hosts.map { host in
      let wanted = desired[host.host] ?? []
      let changes = HostScript.changes(
        from: host.desired.map(\.resource),
        to: wanted.map(\.resource)
      )
      return HostState(host: host.host, desired: wanted, observed: [:], changes: changes)
    }
  }

  /// The binaries that the changes of the hosts install.
  package var newBinaries: [String: [Binary]] {
    var binaries: [String: [Binary]] = [:]
    for host in hosts {
      for case .binary(let binary) in host.desired.map(\.resource)
      where host.changes.contains(where: { $0.id == binary.id }) {
        binaries[host.host, default: []].append(binary)
      }
    }
    return binaries
  }

  /// The facts of the hosts, with the recorded ones of those that this run leaves out.
  package var lastKnownFacts: [String: HostFacts] {
    recordedFacts.filter { skipped[$0.key] != nil }.merging(facts) { $1 }
  }

  /// Returns what a host has, or will have after the upgrades that are planned so far.
  package func installed(on host: String) -> [ManifestEntry] {
    let planned: [ManifestEntry] = desired(on: host).map {
      ManifestEntry(id: $0.resource.id, fields: $0.resource.body.manifestFields)
    }
    return planned.isEmpty ? manifests[host] ?? [] : planned
  }

  /// Returns the resources that a host should have.
  package func desired(on host: String) -> [StagedResource] {
    hosts.first { $0.host == host }?.desired ?? []
  }
}

extension HostFacts {
  /// The name that EKS gives the host's node; nil if the node has the host's name.
  package var nodeName: String? { managedInstance?.id ?? instance?.nodeName }
}
