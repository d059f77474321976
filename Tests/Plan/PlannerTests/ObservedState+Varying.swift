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
  init(_ cluster: ClusterSpec) { self.init(cluster, record: Record(folder: "")) }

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
  var givenCourse: UpgradePath {
    get { course }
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
  var formerAddresses: [String: IPAddress] {
    get { givenMachines.formerAddresses }
    set { givenMachines.formerAddresses = newValue }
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
    get { givenCourse.cluster }
    set { givenCourse.cluster = newValue }
  }
  var route: [ClusterSpec] {
    get { givenCourse.route }
    set { givenCourse.route = newValue }
  }
  var etcd: EtcdPlan? {
    get { givenCourse.etcd }
    set { givenCourse.etcd = newValue }
  }
  var later: [LaterUpgrade] {
    get { givenCourse.later }
    set { givenCourse.later = newValue }
  }
  var nextBinaries: [String: [Binary]] {
    get { givenCourse.nextBinaries }
    set { givenCourse.nextBinaries = newValue }
  }
  var objects: [Stage: [ObjectChange]] {
    get { givenComparison.changes }
    set { givenComparison.changes = newValue }
  }
  var bringsNetwork: Bool {
    get { givenComparison.bringsNetwork }
    set { givenComparison.bringsNetwork = newValue }
  }
  var departures: [Departure] {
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
  var drainObstacle: Drain.Obstacle? {
    get { givenMoves.obstacle }
    set { givenMoves.obstacle = newValue }
  }
  var hosts: [HostState] {
    get { resources ?? [] }
    set { self = with(hosts: newValue) }
  }
  var etcdRecord: EtcdRecord {
    get { course.etcd?.record ?? record.etcd }
    set { givenRecord.etcd = newValue }
  }
  var authority: Digest? {
    get { keys?.authority ?? record.owner }
    set { givenRecord.owner = newValue }
  }
}
