// SPDX-License-Identifier: Apache-2.0

package import Components
import Essentials
package import Findings
package import Planner
package import Spec
package import Values

/// The content of `state.json`: all persistent state of a cluster except its keys.
///
/// Backups and shared state contain all of it.
///
/// A new optional property needs no new format: Kubewright rejects a record with an unknown key.
/// Any other change needs a new format, including in nested types: a new required key, or a changed
/// name, type or meaning. In that case, increment `format`, add a step to `Migrations`, and add
/// a fixture.
package struct StateRecord: Sendable, Equatable, Codable {
  private var format = Self.format
  /// The pod subnet of each node, by host name.
  package var podSubnets: [String: PerFamily<CIDR>] = [:]
  /// The nodes that were not hosts of the spec when the API last answered.
  package var otherNodes: [OtherNode] = []
  package var etcd = EtcdRecord()
  /// The labels and taints that Kubewright set on each node, by host name.
  package var managedNodeLabels: [String: ManagedNodeLabels] = [:]
  /// The hosts of the current and earlier specs, sorted by name.
  package var hosts: [KnownHost] = []
  /// The kubelets that `up` has yet to take over, by host name; nil if there is none.
  var adoptedKubelets: [String: AdoptedKubelet]?
  /// The EKS cluster that the last run found.
  package var eks: EKSMembership?
  /// The text of the spec that the user last confirmed; `appliedSpec()` decodes it.
  package var agreedSpec: String?
  /// The protections that stay off while the spec lacks their keys; nil if there is none.
  package private(set) var keptDefaults: [SafeDefault]?
  /// The addresses chosen for hosts without a `nodeIP` in that spec, by name; nil if there are
  /// none.
  package var chosenAddresses: [String: ChosenAddress]?
  /// The previous specs, the oldest first; nil if there were none.
  package var replacedSpecs: [ReplacedSpec]?
  /// A keyed digest of the files that the spec referenced when `up` last changed something.
  package var agreedFiles: SavedPlan.KeyedDigest?
  /// The last git checkout from which `up` has changed something; nil if there was none.
  package var appliedCommit: AppliedCommit?
  /// Whether a run has changed the cluster, and its checks have not passed since.
  package var hasPendingChecks = false
  /// Whether `up` tests the command `etcd.snapshots.copy`.
  ///
  /// It stays nil while the command is unchanged since an older Kubewright installed it without a
  /// test.
  package var triesCopy: Bool?
  /// nil unless an `up` has begun to change the cluster, and has not applied its last plan.
  package var unfinishedRun: UnfinishedRun?
  /// The workers that runs have changed since the last complete run, sorted.
  ///
  /// If a change has broken one of them, the next run must not break another.
  package private(set) var changedWorkers: [String] = []
  /// The health baseline of each changed host, until it passes its health check; nil if there is
  /// none.
  package private(set) var baselines: [String: Baseline]?
  /// The counts of ready pods before each drain, kept until the pods recover; nil if there are
  /// none.
  var replicas: [ReadyPodCounts]?
  /// The nodes and API server addresses that remained after `up` but are not in the spec; nil if
  /// none.
  var strays: [String]?
  /// The identities of changed workloads whose rollout has not finished; nil if there are none.
  package var pendingRollouts: [String]?
  /// The workers that have not passed the Service check since kube-proxy's removal began, or nil.
  package var uncheckedServices: [String]?
  /// The workers whose rebuild the user has agreed to, until it is complete; nil if there is none.
  package private(set) var rebuilds: [String]?
  /// nil unless a `kubewright reboot` is unfinished.
  package var reboot: RebootRecord?
  /// The last restore that was not undone; read it through `lastRestore`.
  package var restore: RestoreRecord?
  /// The previous restore, as long as `--undo` can bring its cluster back.
  private var formerRestore: RestoreRecord?
  /// nil unless a `state recover` is unfinished.
  package var recovery: RecoveryPhase?
  /// The keys whose rotation has begun to remove the old key, which hosts may still accept; nil if
  /// there is none.
  ///
  /// Until then, the files of the keys show the progress of a rotation.
  package private(set) var endingRotations: [RotatedKey]?
  /// nil unless a `revoke` is unfinished.
  package var revocation: RevocationRecord?
  /// The hosts that have left the cluster, by name; nil if there is none.
  package internal(set) var removedHosts: [String: RemovedHost]?
  /// The members of open groups in `removedHosts`, in the order of their removal.
  var departedMembers: [String]?
  /// The name, SSH address and host key of each revoked host; nil if there is none.
  var revokedLogins: [String]?
  /// The last version of the shared state that `state recover` abandoned.
  ///
  /// A host that was down may come back with that version, which must not count as newer.
  package var abandonedVersion: Int?
  /// The hosts that have not received the last change to open groups; nil if there is none.
  package private(set) var outdatedHosts: [String]?
  /// nil until `kubewright maintain` has begun a patch or a reboot.
  package var patching: PatchRecord?

  package init() {}

  /// The last restore; nil if there is none, or if a reset or another operator has replaced its
  /// cluster.
  package var lastRestore: RestoreRecord? {
    etcd.isFormed && restore?.id == etcd.identity.id ? restore : nil
  }

  /// Whether a run has recorded unready pods, pending rollouts or strays, which may be fixed by
  /// now.
  package var hasLeftovers: Bool {
    replicas != nil || pendingRollouts != nil || strays != nil
  }

  package var unfinishedRestore: RestoreRecord? { restore?.phase == .ended ? nil : lastRestore }

  /// The last restore marked as ended, if the cluster has started on its data.
  ///
  /// In this form, the record only prevents the same restore from being repeated.
  private var endedRestore: RestoreRecord? {
    guard var last = lastRestore, last.phase != .stopped else { return nil }
    last.phase = .ended
    return last
  }

  /// Records a restore's progress; nil means that it was undone.
  mutating func set(restore next: RestoreRecord?, etcd: EtcdRecord) {
    let previous: RestoreRecord? = endedRestore ?? formerRestore
    formerRestore = next?.phase == .stopped ? previous : nil
    restore = next ?? previous
    self.etcd = etcd
  }

  /// Ends the restore in a backup's record, where it can be neither continued nor undone.
  mutating func endRestore() {
    restore = endedRestore
    formerRestore = nil
  }

  package mutating func add(changedWorkers names: some Sequence<String>) {
    changedWorkers = Set(changedWorkers).union(names).sorted()
  }

  package mutating func setEndingRotations(_ change: ([RotatedKey]) -> [RotatedKey]) {
    let next: [RotatedKey] = change(endingRotations ?? []).distinct
    endingRotations = next.isEmpty ? nil : next
  }

  package mutating func set(outdatedHosts names: some Collection<String>) {
    outdatedHosts = names.isEmpty ? nil : names.sorted()
  }

  /// Records the protections that `cluster` lacks; all others stay on without their keys.
  package mutating func keep(defaultsOf cluster: ClusterSpec) {
    keptDefaults = cluster.keptDefaults.isEmpty ? nil : cluster.keptDefaults
  }

  package mutating func forgetChangedWorkers() { changedWorkers = [] }

  /// Forgets what runs have left to do on these workers.
  mutating func forgetLeftovers(on names: [String]) {
    changedWorkers.removeAll(where: names.contains)
    uncheckedServices?.removeAll(where: names.contains)
    if uncheckedServices == [] { uncheckedServices = nil }
    for name in names { managedNodeLabels[name] = nil }
    setRebuilds { $0.subtracting(names) }
  }

  /// Forgets what runs have left to do on hosts and workloads, after the cluster is removed.
  package mutating func forgetLeftovers() {
    changedWorkers = []
    replicas = nil
    strays = nil
    pendingRollouts = nil
    uncheckedServices = nil
    rebuilds = nil
    outdatedHosts = nil
    if !etcd.mayStillRun { keptDefaults = nil }
  }

  mutating func setRebuilds(_ change: (Set<String>) -> Set<String>) {
    let next: [String] = change(Set(rebuilds ?? [])).sorted()
    rebuilds = next.isEmpty ? nil : next
  }

  package mutating func set(baseline: Baseline?, of host: String) {
    var all: [String: Baseline] = baselines ?? [:]
    all[host] = baseline
    baselines = all.isEmpty ? nil : all
  }
}

package struct AppliedCommit: Sendable, Equatable, Codable {
  package let id: String
  /// The committer's date, in seconds since 1970.
  package let time: Int
  /// Whether the checkout also had uncommitted changes.
  package let isModified: Bool

  package init(id: String, time: Int, isModified: Bool) {
    self.isModified = isModified
    self.id = id
    self.time = time
  }
}

/// An `up` that has not finished.
package struct UnfinishedRun: Sendable, Equatable, Codable {
  /// The release of the spec, if the run is an upgrade.
  package let upgrade: KubernetesVersion?
  /// The hosts on which a step or a wait has failed; empty if the error named no host.
  package var failedHosts: [String]?

  /// Whether the run has begun to change etcd or an API server.
  package var hasChangedServers: Bool

  /// `previous` is the run that this one continues or replaces.
  package init(upgrade: KubernetesVersion?, after previous: Self? = nil) {
    self.upgrade = upgrade
    hasChangedServers = previous.map { $0.upgrade == upgrade && $0.hasChangedServers } ?? false
  }
}

extension StateRecord {
  /// The format that this Kubewright version writes.
  package static let format = 3

  private struct Header: Decodable {
    var format: Int
  }

  /// - Throws: `Failure` (`state`) if `file` is damaged, or if re-encoding it would lose data.
  init(_ bytes: Data, of file: String) throws {
    let format = try JSONRecord.decode(Header.self, from: bytes, of: file).format
    guard format <= Self.format else {
      throw Self.newer("\(file) has format \(format), and this binary has \(Self.format)")
    }
    let stored: JSONValue = try JSONRecord.value(of: bytes, in: file)
    // Format 0 had no such file.
    let current: JSONValue = Migrations.record(stored, from: max(format, 1))
    let migrated: Data = format == Self.format ? bytes : Data(current.encoded)
    self = try JSONRecord.decode(Self.self, from: migrated, of: file)
    let known = JSONValue.parse(try JSONRecord.encode(self))
    if let key = current.firstKey(missingIn: known) {
      throw Self.newer("\(file) has the unknown key \(TerminalText.escape(key))")
    }
  }

  private static func newer(_ why: String) -> Failure {
    Failure(
      .state,
      "a newer Kubewright has written the state of this cluster",
      why: why,
      remedy: "install the newest Kubewright"
    )
  }
}

extension JSONValue {
  /// Returns the path of a value that `other` lacks.
  fileprivate func firstKey(missingIn other: JSONValue?) -> String? {
    let parts =
      object.sorted { $0.key < $1.key }.map { (".\($0.key)", $0.value, other?[$0.key]) }
      + array.enumerated().map { ("[\($0.offset)]", $0.element, other?[$0.offset]) }
    for (key, value, counterpart) in parts where value != .null {
      guard counterpart != nil else { return key }
      if let rest = value.firstKey(missingIn: counterpart) { return key + rest }
    }
    return nil
  }
}
