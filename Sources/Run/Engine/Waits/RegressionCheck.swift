// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Findings
import Planner
import Spec
import Transport
import Values

/// Blocks changes to the next host until this host is free of regressions.
struct RegressionCheck {
  let healthCheck: HealthCheck
  let stateReader: StateReader

  private var state: StateDirectory { stateReader.state }

  /// Records the health baselines of hosts, unless an earlier run has.
  ///
  /// Unreadable state does not block the run, because this run may repair the API.
  func note(_ hosts: [String], before change: Baseline.Change) async throws {
    let known: [String: Baseline] = try state.read().baselines ?? [:]
    let new: [String] = hosts.filter { known[$0] == nil }
    guard !new.isEmpty else { return }
    async let found: [String: [HostFault]] = faults(of: new)
    let baselines: [Baseline] = try await new.concurrentMap(limit: KubernetesAPI.requestLimit) {
      [healthCheck] in try await Self.daemonSets(of: $0, before: change, healthCheck)
    }
    let faults: [String: [HostFault]] = try await found
    try state.update { record in
      for (host, var baseline) in zip(new, baselines) {
        let broken: [HostFault] = (faults[host] ?? []).filter { !$0.isPassing }
        baseline.brokenParts = Set(broken.flatMap(\.parts)).sorted()
        record.set(baseline: baseline, of: host)
      }
    }
    try await state.share()
  }

  private static func daemonSets(
    of host: String,
    before change: Baseline.Change,
    _ healthCheck: HealthCheck
  )
    async throws -> Baseline
  {
    let isNode: Bool = healthCheck.clients.cluster.hosts(with: .worker).contains { $0.name == host }
    guard isNode else { return Baseline(change) }
    let node: String = healthCheck.nodeName(of: host)
    func read() async throws -> Baseline {
      try await healthCheck.clients.withAnyAPI { api in
        var baseline: Baseline = Baseline(change)
        baseline.daemonSets = try await api.daemonPods(on: node)
          .compactMapValues { $0.works ? $0.start : nil }
        if !baseline.daemonSets.isEmpty { baseline.bootID = try await api.bootID(of: node) }
        return baseline
      }
    }
    if let baseline = try await unlessDown(read) { return baseline }
    // Retry once: the API server on the previously changed host may have closed the connection.
    try await Time.sleep(for: min(.seconds(1), healthCheck.timeout))
    do { return try await read() } catch let failure as Failure {
      let why: String = failure.why ?? failure.what
      await healthCheck.events(
        .note(
          """
          warning: \(host): cannot read its pods, so a regression in them does not stop this run: \
          \(why)
          """
        )
      )
      return Baseline(change)
    }
  }

  /// Waits until hosts have no regression against their baselines, and then drops the baselines.
  /// - Throws: `Failure` (`deadline`) with the regressions, and how to continue or roll back.
  func pass(_ hosts: [String]) async throws {
    let baselines: [String: Baseline] = try state.read().baselines ?? [:]
    var open: [String: HostComparison] = baselines.filter { hosts.contains($0.key) }.mapValues {
      HostComparison(
        $0,
        tolerated: stateReader.tolerated,
        settling: min(.seconds(10), healthCheck.timeout / 2)
      )
    }
    guard !open.isEmpty else { return }
    let what: String =
      "\(NameList.of(open.keys.sorted())) \(open.count == 1 ? "is" : "are") free of regressions"
    var regressions: [String: [PendingCondition]] = [:]
    let stall: WorkloadWait.Stall? = try await healthCheck.workloads.stall(until: what) {
      regressions = try await compare(&open)
      let passed: [String] = open.keys.filter { regressions[$0] == nil }
      try forget(passed)
      for host in passed { open[host] = nil }
      return WorkloadWait.PollResult(lags: Self.lines(regressions))
    }
    if let stall {
      guard !regressions.isEmpty else { throw stall.failure }
      try state.update { record in
        for (host, found) in regressions {
          var baseline: Baseline? = baselines[host]
          baseline?.harms = found.map { healthCheck.clients.cluster.redacting($0.text) }
          record.set(baseline: baseline, of: host)
        }
      }
      try? await state.share()
      throw stop(
        at: regressions,
        after: regressions.keys.min().flatMap { baselines[$0]?.change } ?? .spec
      )
    }
    await healthCheck.events(.healthCheckPassed(what))
  }

  /// Drops the baselines of hosts.
  func forget(_ hosts: [String]) throws {
    guard try held().contains(where: hosts.contains) else { return }
    try state.update { record in
      for host in hosts { record.set(baseline: nil, of: host) }
    }
  }

  /// Returns the hosts that have a baseline, whose nodes stay cordoned.
  func held() throws -> Set<String> { Set((try state.read().baselines ?? [:]).keys) }

  /// Returns the regressions by host.
  ///
  /// DaemonSets are checked first. The slower diagnosis runs only on the hosts that pass that
  /// check.
  private func compare(_ open: inout [String: HostComparison]) async throws -> [String:
    [PendingCondition]]
  {
    var regressions: [String: [PendingCondition]] = [:]
    for (host, comparison) in open where !comparison.daemonSets.isEmpty {
      let node: String = healthCheck.nodeName(of: host)
      let names: [String] = comparison.daemonSets
      let (pods, lacking, bootID) = try await healthCheck.clients.withAnyAPI { api in
        let bootID: String? = try await api.bootID(of: node)
        let pods: [String: DaemonPod] = try await api.daemonPods(on: node)
        var lacking: Set<String> = []
        for name in names where pods[name] == nil {
          if try await api.lacksPod(daemonSet: name) { lacking.insert(name) }
        }
        return (pods, lacking, bootID)
      }
      regressions[host] = open[host]?.regressions(
        among: pods,
        lacking: lacking,
        bootID: bootID,
        at: Time.now
      )
    }
    let rest: [String] = open.keys.filter { regressions[$0, default: []].isEmpty }
    for (host, faults) in try await faults(of: rest) {
      regressions[host] = open[host]?.regressions(among: faults)
    }
    return regressions.filter { !$0.value.isEmpty }
  }

  private func faults(of hosts: [String]) async throws -> [String: [HostFault]] {
    guard !hosts.isEmpty else { return [:] }
    guard let simulated = stateReader.inputs.faults else {
      return try await EvidenceReader(
        stateReader,
        limit: max(.seconds(5), healthCheck.timeout / 36)
      )
      .faults(of: hosts, healthCheck.clients)
    }
    var found: [String: [HostFault]] = [:]
    for host in hosts { found[host] = await simulated(host) }
    return found
  }

  private static func lines(_ regressions: [String: [PendingCondition]]) -> [PendingCondition] {
    regressions.sorted { $0.key < $1.key }.flatMap { host, found in
      found.map {
        PendingCondition(name: $0.name, text: TerminalText.escape("\(host): \($0.text)"))
      }
    }
  }

  private func stop(at regressions: [String: [PendingCondition]], after change: Baseline.Change)
    -> Failure
  {
    let hosts: String = NameList.of(regressions.keys.sorted())
    let lags: [PendingCondition] = Self.lines(regressions)
    let back: String =
      switch change {
      case .reboot: "undo the update on the host, or boot its previous kernel"
      case .upgrade:
        "set the previous release in the spec, and run `kubewright plan`, which names the snapshot to restore"
      case .spec: "revert any change to the spec, and run `kubewright up`"
      }
    var failure: Failure = Failure(
      .deadline,
      """
      \(hosts) \(regressions.count == 1 ? "is" : "are") less healthy than before, so the rollout \
      has stopped
      """,
      why: healthCheck.clients.cluster.redacting(
        lags.prefix(10).map(\.text).joined(separator: "\n")
      )
    )
    failure.recommend(
      """
      repair it, then \(.runAgain) (\(MinimumTimeout.option(beyond: healthCheck.timeout)) waits longer)
        to roll back, \(back)
        to accept this on all hosts, add \(lags.options)
      """
    )
    return failure
  }
}
