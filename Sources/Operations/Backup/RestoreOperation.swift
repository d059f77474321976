// SPDX-License-Identifier: Apache-2.0

import Backup
import ClusterAPI
import Components
import Engine
import Facts
import PKI
import Planner
import Spec
import Transport
import Values
package import Verify

/// Replaces a cluster's data by a snapshot, on the same hosts or on new ones.
///
/// One member starts with the snapshot, and the others join it. Pods on living hosts run on.
package struct RestoreOperation: Sendable {
  package enum Source: Sendable {
    /// An unpacked backup in this folder.
    case backup(String)
    /// A host of etcd: the data of its member, or a snapshot in a file there.
    case host(String, snapshot: String?)
  }

  private let session: ClusterSession
  private let source: Source
  private let timeout: Duration
  private let verifies: Bool
  private let approval: Approval
  private let stamp: String

  /// `agrees` asks the user to confirm a plan that does more than bring the cluster back.
  package init(
    _ session: ClusterSession,
    from source: Source,
    timeout: Duration,
    verifies: Bool = true,
    agrees: @escaping ApplyOperation.Consent
  ) {
    self.session = session
    self.source = source
    self.timeout = timeout
    self.verifies = verifies
    approval = Approval(of: .procedure, agrees: agrees)
    stamp = Timestamp.now().basic
  }

  private var cluster: ClusterSpec { session.cluster }

  /// Returns the checks of the running cluster, if they are wanted.
  /// - Throws: `Failure` or `Failures`; running `restore` again continues.
  package func run() async throws -> [Check] {
    try await session.exclusively { try await restore() }
  }

  private func restore() async throws -> [Check] {
    try await prepareState()
    let first = try firstMember()
    // Whatever could end the restore must do so before the cluster has stopped.
    let observer = session.surveyor.observer(for: .prepareRestore)
    let survey = try await observer.preflight()
    try await requireTool(on: first, survey)
    try await requireSnapshot(on: first)
    try await sendBinaries(observer, survey)
    // The data names hosts of the past, which may run the original cluster.
    try session.state.record(knownHosts: cluster.hosts.compactMap(KnownHost.init))
    let former = try await clusters(survey.facts)
    // Each restore makes a cluster with another ID, also within one second.
    let token = "\(cluster.name)-\(stamp)-\(former.count)"
    try await setAside()
    let record = try session.state.etcd()
    try session.state.record(
      etcd: record.after(.restore(seed: first, token: token, replacing: former))
    )
    try await session.state.share()
    try await apply(.prepareRestore)
    await session.events(.phase("restore etcd on \(first.name)"))
    try await restore(on: first, token: token)
    try await apply(.startRestored)
    let clients = try await session.surveyor.recordedControlPlane().clients
    _ = try await clients.restartDNS(cluster.addons.dns)
    // The hosts forget the routes to lost nodes, and the new pods of the DNS become ready.
    try await apply(.finishRestore)
    // Also on hosts that were members before: they must not continue with this old data some day.
    _ = try await session.fleet.each { try await run(EtcdRestore.end, on: $0) }
    await session.events(
      .note("etcd's former data is in /var/lib/etcd/replaced-\(stamp) on the members' hosts")
    )
    guard verifies else { return [] }
    await session.events(.phase("verify"))
    return try await VerifyOperation(session).run()
  }

  private func apply(_ intent: Intent) async throws {
    _ = try await ApplyOperation(
      session,
      for: intent,
      timeout: timeout,
      verifies: false,
      approval: approval
    ).run()
  }

  // MARK: The state folder

  /// Puts the backup's keys into the state folder, unless they are there.
  private func prepareState() async throws {
    guard case .backup(let folder) = source else { return }
    let copy = StateFolder(unpackedIn: folder)
    guard session.state.hasAuthorities else {
      return try session.state.install(copy, withHosts: false)
    }
    guard try session.surveyor.store.addEncryptionKeys(ofBackup: copy.path) else {
      throw Failure(
        .state,
        "the backup is from another cluster: it has another CA than \(session.state.path)",
        remedy: "if you want the backup's cluster, move that folder away and run restore again"
      )
    }
  }

  private func firstMember() throws -> HostSpec {
    let members = cluster.hosts(with: .etcd)
    var advice: Remedy = ""
    switch source {
    case .backup: if let first = members.first { return first }
    case .host(let name, _):
      if let host = members.first(where: { $0.name == name }) { return host }
      advice = "; if \(name) has the data, first \(.giveEtcdRole([name])) in the spec"
    }
    throw Failure(
      .invalidInput,
      "only hosts with the role etcd have its data",
      remedy: Remedy("name one of \(members.map(\.name).joined(separator: ", "))\(advice)")
    )
  }

  // MARK: The hosts

  /// Fills the hosts' caches, because a site may be down.
  ///
  /// If all hosts are new, nothing will stop, so they download while their packages are installed.
  private func sendBinaries(_ observer: Observer, _ survey: Survey) async throws {
    guard survey.facts.values.contains(where: { $0.manifestCluster != nil }) else { return }
    do {
      let found = try await observer.observeHosts(of: survey)
      try await Applier(found, session.surveyor, timeout: timeout).run(found.survey.delivery)
    } catch var failure as Failure where failure.kind == .artifact {
      failure.what += ", so this run has stopped nothing"
      throw failure
    }
  }

  /// Checks that a source or the host has the program that restores a snapshot.
  private func requireTool(on host: HostSpec, _ survey: Survey) async throws {
    let tool = EtcdSnapshots.restoringTool(of: cluster)
    let programs = try await session.surveyor.renderer.programs(for: survey)
    guard let facts = survey.facts[host.name], programs[facts.architecture]?[tool] == nil else {
      return
    }
    _ = try await session.fleet[host.name]?.run(
      "[ -x \(EtcdRestore.tool(of: cluster)) ]\n",
      or: "cannot restore etcd without \(tool), so nothing was changed",
      remedy: "add a source that has \(tool) to spec.artifacts.sources"
    )
  }

  private func requireSnapshot(on host: HostSpec) async throws {
    guard case .host(_, let path) = source, let member = session.fleet[host.name] else { return }
    _ = try await member.run(
      path.map { "[ -s \(Shell.quote($0)) ]\n" } ?? EtcdRestore.hasData,
      or: path.map { "the snapshot \($0) is not there" } ?? "this host has no data of etcd",
      remedy: path == nil
        ? "\(.nameSurvivor)"
        : "\(.nameSurvivor), without --snapshot; or a file from `kubewright etcd snapshots`"
    )
  }

  /// The IDs of all etcd clusters that the record or the hosts know of.
  private func clusters(_ facts: [String: HostFacts]) async throws -> [String] {
    let observer = EtcdObserver(cluster: cluster, state: session.state, fleet: session.fleet)
    return EtcdClusters(
      try await observer.disks(facts),
      recorded: try session.state.etcd().identity
    ).all
  }

  /// Stops the cluster, and moves etcd's old data out of the way.
  private func setAside() async throws {
    await session.events(.phase("stop the cluster"))
    let outcomes = try await session.fleet.each { member in
      try await run(EtcdRestore.setAside(stamp: stamp), on: member)
    }
    // Workers that do not answer are left out of the whole run.
    let failures = cluster.hosts.filter { $0.roles != [.worker] }.compactMap { host in
      if case .failure(let failure) = outcomes[host.name] { failure } else { nil }
    }
    guard failures.isEmpty else { throw Failures(failures) }
  }

  private func restore(on host: HostSpec, token: String) async throws {
    guard let member = session.fleet[host.name] else { return }
    let snapshot: String
    switch source {
    case .host(_, let path): snapshot = path ?? EtcdRestore.database(stamp: stamp)
    case .backup(let folder):
      let file = EtcdSnapshotFile("\(folder)/\(ClusterBackup.database)")
      guard let digest = try file.digest() else {
        throw Failure(.invalidInput, "the snapshot in the backup is damaged", remedy: "use another")
      }
      snapshot = EtcdRestore.upload
      try await member.transport.upload(
        file: file.path,
        to: snapshot,
        digest: digest,
        mode: 0o600,
        onProgress: { _ in }
      )
    }
    try await run(
      EtcdRestore.restore(snapshot, on: host, of: cluster, token: token),
      on: member
    )
  }

  private func run(_ script: String, on member: Fleet.Member) async throws {
    _ = try await member.run(
      script,
      or: "cannot restore etcd",
      remedy: "fix the cause, then run restore again"
    )
  }
}
