// SPDX-License-Identifier: Apache-2.0

package import Artifacts
package import Engine
package import Planner
package import Spec
package import Transport
package import Values

/// The spec, the state directory and the connections that every operation uses.
package struct ClusterSession: Sendable {
  /// The spec, with the members of its open groups and its last automatic patch.
  @Boxed package private(set) var cluster: ClusterSpec
  @Boxed package private(set) var state: StateDirectory
  @Boxed package private(set) var fleet: Fleet
  @Boxed package private(set) var stateReader: StateReader
  @Boxed private(set) var addresses: HostAddresses
  /// The fingerprint of each SSH host key that this session trusts on first use, by host name.
  let newHostKeys: [String: String]
  /// Whether `state` is the newest shared state.
  var freshness: Freshness = .current
  let source: SessionSource
  private let basis: SessionSource.Basis
  /// The text of the spec that was applied last when this session began.
  let agreedSpec: String?

  /// The text that `cluster` was read from, with the hosts of `hostsFrom`; nil in simulations.
  package var specText: String? { source.text }
  package var events: EventSink { source.events }
  /// Raises the timeouts of the checks, as it does for the fleet's connections.
  package var minimumTimeout: MinimumTimeout { source.minimumTimeout }

  /// Runs `body` with a session that has the newest shared state, and closes its connections whether
  /// `body` returns or throws.
  ///
  /// If the spec of an EKS cluster names no Kubernetes release, this chooses one, unless `needsRelease`
  /// is false. Only a command that takes a lock has a `lockTimeout`. The connections that `fleet`
  /// returns open at first use. `inputs` is nil outside simulations.
  package static func with<Result: Sendable>(
    _ spec: ClusterSpec,
    text: String? = nil,
    state: StateDirectory,
    artifacts: ArtifactStore,
    needsRelease: Bool = true,
    addresses lookup: AddressLookup = .usual,
    minimumTimeout: MinimumTimeout = .standard,
    lockTimeout: Duration? = nil,
    fleet connect: @escaping @Sendable ([HostSpec]) -> Fleet,
    events: @escaping EventSink,
    artifactEvents: @escaping @Sendable (ArtifactEvent) async -> Void,
    inputs: ReaderInputs? = nil,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let released: ClusterSpec =
      needsRelease
      ? try await spec.released(state: state, artifacts: artifacts, progress: artifactEvents)
      : spec
    let source: SessionSource = SessionSource(
      released,
      text: text,
      lookup: lookup,
      minimumTimeout: minimumTimeout,
      lockTimeout: lockTimeout ?? .zero,
      connect: connect,
      reader: StateReader(
        cluster: released,
        state: state,
        fleet: Fleet(members: []),
        artifacts: artifacts,
        events: events,
        artifactEvents: artifactEvents,
        inputs: inputs
      ),
      events: events
    )
    do {
      var newest: (state: StateDirectory, freshness: Freshness) = (state, .current)
      if try state.shared() != nil {
        newest = try await StateFetch(Self(source, state, .unneeded)).refresh()
      }
      if let text = try newest.freshness.warning(of: newest.state, isLocking: lockTimeout != nil) {
        await events(.note("warning: \(text)"))
      }
      var session: Self = try await Self(source, newest.state, lookup)
      session.freshness = newest.freshness
      let result: Result = try await body(session)
      await source.close()
      return result
    } catch {
      await source.close()
      throw error
    }
  }

  private init(_ source: SessionSource, _ state: StateDirectory, _ lookup: AddressLookup)
    async throws
  {
    let basis: SessionSource.Basis = try SessionSource.Basis(state)
    var kept: [SafeDefault] = basis.keptDefaults
    // The workloads in a backup need the values that their cluster had.
    if case .restoring(let backup?) = lookup {
      kept += try StateDirectory(unpackedIn: backup).read().keptDefaults ?? []
    }
    var keys: HostKeys = try HostKeys(of: source.spec.keeping(kept), state: state)
    let listed: Fleet = source.fleet(of: keys.spec.hosts)
    if lookup.asksHosts { try await keys.askNewHosts(in: listed) }
    let addresses: HostAddresses = try await HostAddresses.find(
      for: keys.spec,
      lookup,
      state: state,
      fleet: listed,
      events: source.events
    )
    let cluster: ClusterSpec =
      source.spec.needsMaintenance ? try state.read().completing(addresses.spec) : addresses.spec
    let fleet: Fleet = Fleet(
      members: listed.members + source.fleet(of: cluster.members).members,
      width: listed.width
    ).updating(cluster.hosts)
    var reader: StateReader = source.reader.with(cluster, fleet: fleet)
    reader.state = state
    reader.previous = source.fleet(of: try state.previousLogins(of: cluster))
    self.source = source
    self.basis = basis
    agreedSpec = try state.read().agreedSpec
    newHostKeys = keys.trusted
    _cluster = Boxed(wrappedValue: cluster)
    _state = Boxed(wrappedValue: state)
    _fleet = Boxed(wrappedValue: fleet)
    _stateReader = Boxed(wrappedValue: reader)
    _addresses = Boxed(wrappedValue: addresses)
  }

  /// Returns a session with the newest state, and with the members that its record has now.
  ///
  /// `isLocked` says that the caller holds the lock of the state directory.
  package func current(isLocked: Bool = false) async throws -> Self {
    let newest: (state: StateDirectory, freshness: Freshness) =
      Self.holdsLocks ? (state, freshness) : try await StateFetch(self).refresh(isLocked: isLocked)
    var session: Self = try await reading(newest.state)
    session.freshness = newest.freshness
    return session
  }

  /// Returns a session for what `directory` has now.
  func reading(_ directory: StateDirectory) async throws -> Self {
    guard try directory.pki != state.pki || SessionSource.Basis(directory) != basis else {
      return self
    }
    var session: Self = try await Self(source, directory, source.lookup)
    session.stateReader.tolerated = stateReader.tolerated
    session.stateReader.draftedSharedKey = stateReader.draftedSharedKey
    session.freshness = freshness
    return try session.distrusting(state.distrusted.sorted())
  }

  /// Checks that nothing keeps the state from being the newest, for a result that depends on it.
  /// - Throws: `Failure` (`state`) if a person must pull.
  package func requireCurrent() throws {
    if case .behind(let failure) = freshness { throw failure }
  }

  /// Checks that the plan of `operation` could run, for a command that only shows it.
  /// - Throws: `Failure` (`state`) if a person must pull, or finish other work first.
  package func requireAdmission(of operation: OperationKind) throws {
    try requireCurrent()
    if let refusal = try refusal(of: operation) { throw refusal }
  }

  /// Checks that a plan which nobody reads does not undo what another operator has applied.
  /// - Throws: `Failure` (`state`).
  package func requireNoSilentRollback(by plan: ClusterPlan) throws {
    guard let warning = plan.rollback, state.hasUnseenSpec else { return }
    throw Failure(
      .state,
      "this plan would undo a change of another operator",
      why: warning,
      remedy:
        "update your copy of the spec; to undo that change, leave out --yes, or use a saved plan"
    )
  }

  /// Returns a session whose runs continue even if these workloads or findings regress.
  package func tolerating(_ names: [String]) -> Self {
    var session: Self = self
    session.stateReader.tolerated = Set(names)
    return session
  }

  /// Returns a session whose plans use this key while the state is not shared.
  func drafting(sharedKey: Sensitive) -> Self {
    var session: Self = self
    session.stateReader.draftedSharedKey = sharedKey
    return session
  }

  /// Returns a session for `other`, whose additional hosts have their connections in `more`.
  func with(_ other: ClusterSpec, adding more: [Fleet.Member] = []) -> Self {
    let names: Set<String> = Set(other.hosts.map(\.name)).subtracting(more.map(\.spec.name))
    var session: Self = self
    session.cluster = other
    session.fleet = Fleet(
      members: fleet.members.filter { names.contains($0.spec.name) } + more,
      width: fleet.width
    ).updating(other.hosts)
    session.stateReader = stateReader.with(other, fleet: session.fleet)
    return session
  }

  /// Returns a session that never contacts these hosts.
  /// - Throws: `Failure` (`invalidInput`) if the spec has one of them.
  func distrusting(_ hosts: [String]) throws -> Self {
    if let host = cluster.listedHosts.first(where: { hosts.contains($0.name) }) {
      throw Failure(
        .invalidInput,
        "the spec still has \(host.name), so the host would get the new keys",
        remedy:
          "remove the host from the spec, and run the same command again instead of `kubewright up`"
      )
    }
    var rest: ClusterSpec = cluster
    rest.hosts.removeAll { hosts.contains($0.name) }
    var session: Self = rest.hosts.count == cluster.hosts.count ? self : with(rest)
    session.state.distrusted = Set(hosts)
    session.stateReader.state.distrusted = Set(hosts)
    return session
  }

  /// Checks that `--rebuild` names only workers.
  /// - Throws: `Failure` (`invalidInput`) for another name.
  package func requireWorkers(toRebuild names: [String]) throws {
    try requireHosts(names)
    let workers: [String] = cluster.hosts(with: .worker).map(\.name)
    guard let other = names.first(where: { !workers.contains($0) }) else { return }
    throw Failure(
      .invalidInput,
      "cannot rebuild \(other), because it does not have the role worker",
      why: "--rebuild repairs only the runtime, the kubelet and the pod network",
      remedy:
        "run `kubewright up` without --rebuild, which repairs the files and services of servers"
    )
  }

  /// Checks that the spec has these hosts.
  /// - Throws: `Failure` (`invalidInput`) for another name.
  package func requireHosts(_ names: [String]) throws {
    let known = cluster.hosts.map(\.name)
    guard let unknown = names.first(where: { !known.contains($0) }) else { return }
    throw Failure(
      .invalidInput,
      "the spec has no host '\(unknown)'",
      remedy: "its hosts are \(known.joined(separator: ", "))"
    )
  }
}
