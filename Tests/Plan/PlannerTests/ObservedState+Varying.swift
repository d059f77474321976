// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Planner
import Resources
import Spec
import Values

/// Lets tests vary the parts of an observed state; a part that is set counts as read.
///
/// EngineTests has a link to this file.
extension ObservedState {
  init(_ cluster: ClusterSpec) { self.init(cluster, record: Record(directory: "")) }

  var givenRecord: Record {
    get { record }
    set { self = with(newValue) }
  }
  var givenMachines: Machines {
    get { machines ?? Machines(facts: [:]) }
    set { self = with(newValue) }
  }
  var givenServers: Servers {
    get { servers ?? Servers(running: nil) }
    set { self = with(newValue) }
  }
  var givenMembers: EtcdObservation {
    get { members ?? EtcdObservation() }
    set { self = with(newValue) }
  }
  var givenUpgradePath: UpgradePath {
    get { upgradePath }
    set { self = with(newValue) }
  }
  var givenComparison: Comparison {
    get { comparison ?? Comparison(changes: [:]) }
    set { self = with(newValue) }
  }
  var givenLeaving: Leaving {
    get { leaving ?? Leaving() }
    set { self = with(newValue) }
  }
  var givenMoves: Moves {
    get { moves ?? Moves() }
    set { self = with(newValue) }
  }
}

/// The shorthands of `ObservedState`, with setters.
extension ObservedState {
  var lacksKeys: Bool {
    get { givenRecord.lacksKeys }
    set { givenRecord.lacksKeys = newValue }
  }
  var recordedMachines: [String: Set<String>] {
    get { givenRecord.machines }
    set { givenRecord.machines = newValue }
  }
  var changedWorkers: [String] {
    get { givenRecord.changedWorkers }
    set { givenRecord.changedWorkers = newValue }
  }
  var baselines: [String: Baseline] {
    get { givenRecord.baselines }
    set { givenRecord.baselines = newValue }
  }
  var uncheckedServices: [String] {
    get { givenRecord.uncheckedServices }
    set { givenRecord.uncheckedServices = newValue }
  }
  var rebootRecord: RebootRecord? {
    get { givenRecord.reboot }
    set { givenRecord.reboot = newValue }
  }
  var facts: [String: HostFacts] {
    get { givenMachines.facts }
    set { givenMachines.facts = newValue }
  }
  var manifests: [String: [ManifestEntry]] {
    get { givenMachines.manifests }
    set { givenMachines.manifests = newValue }
  }
  var skipped: [String: Failure] {
    get { givenMachines.skipped }
    set { givenMachines.skipped = newValue }
  }
  var previousAddresses: [String: IPAddress] {
    get { givenMachines.previousAddresses }
    set { givenMachines.previousAddresses = newValue }
  }
  var running: RunningCluster? {
    get { givenServers.running }
    set { givenServers.running = newValue }
  }
  var hasExpiredCA: Bool {
    get { givenServers.hasExpiredCA }
    set { givenServers.hasExpiredCA = newValue }
  }
  var isEndpointBroken: Bool {
    get { givenServers.isEndpointBroken }
    set { givenServers.isEndpointBroken = newValue }
  }
  var cluster: ClusterSpec {
    get { givenUpgradePath.cluster }
    set { givenUpgradePath.cluster = newValue }
  }
  var route: [ClusterSpec] {
    get { givenUpgradePath.route }
    set { givenUpgradePath.route = newValue }
  }
  var etcd: EtcdPlan? {
    get { givenUpgradePath.etcd }
    set { givenUpgradePath.etcd = newValue }
  }
  var later: [LaterUpgrade] {
    get { givenUpgradePath.later }
    set { givenUpgradePath.later = newValue }
  }
  var nextBinaries: [String: [Binary]] {
    get { givenUpgradePath.nextBinaries }
    set { givenUpgradePath.nextBinaries = newValue }
  }
  var objects: [Stage: [ObjectChange]] {
    get { givenComparison.changes }
    set { givenComparison.changes = newValue }
  }
  var bringsNetwork: Bool {
    get { givenComparison.bringsNetwork }
    set { givenComparison.bringsNetwork = newValue }
  }
  var departures: [HostRemoval] {
    get { givenLeaving.departures }
    set { givenLeaving.departures = newValue }
  }
  var lostNodes: [String] {
    get { givenLeaving.lostNodes }
    set { givenLeaving.lostNodes = newValue }
  }
  var nodes: [RunningCluster.Node]? {
    get { givenMoves.nodes }
    set { givenMoves.nodes = newValue }
  }
  var drainBlocker: Drain.Blocker? {
    get { givenMoves.blocker }
    set { givenMoves.blocker = newValue }
  }
  var hosts: [HostState] {
    get { resources ?? [] }
    set { self = with(hosts: newValue) }
  }
  var etcdRecord: EtcdRecord {
    get { upgradePath.etcd?.record ?? record.etcd }
    set { givenRecord.etcd = newValue }
  }
  var authority: Digest? {
    get { keys?.authority ?? record.owner }
    set { givenRecord.owner = newValue }
  }
}
