// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
import Values

/// Records which specs were applied, to warn when an older spec is applied again.
struct SpecHistory {
  let session: ClusterSession

  private var current: ReplacedSpec {
    ReplacedSpec(session.specText ?? "", hosts: session.cluster.listedHosts.map(\.name))
  }

  /// Records that the user has agreed to the session's spec, with the addresses of its hosts.
  ///
  /// An infrastructure-only plan skips manifests and charts, so its spec is recorded only if the
  /// hosts have changed.
  func record(after scope: PlanScope = .everything) throws {
    guard let text = session.specText else { return }
    let known = try session.state.read()
    if scope == .everything, known.agreedSpec != text {
      try session.state.mark(hasUnseenSpec: false)
    }
    let chosen = session.addresses.chosen
    if scope == .infrastructure, known.chosenAddresses == chosen,
      let hosts = try known.appliedSpec()?.hosts,
      hosts.map(\.name) == session.cluster.listedHosts.map(\.name),
      hosts.map(\.roles) == session.cluster.listedHosts.map(\.roles)
    {
      return
    }
    let keepsOthers: Bool = (known.keptDefaults ?? []) != session.cluster.keptDefaults
    guard known.agreedSpec != text || known.chosenAddresses != chosen || keepsOthers else { return }
    try session.state.update { record in
      let before: ClusterSpec? = try record.appliedSpec()
      let now: SnapshotSpec = session.cluster.etcd.snapshots
      if now.copiesState || now.copy != before?.etcd.snapshots.copy { record.triesCopy = true }
      if let previous = record.agreedSpec, previous != text {
        let hosts = before?.hosts.map(\.name) ?? []
        record.replacedSpecs = ReplacedSpec(previous, hosts: hosts)
          .added(to: record.replacedSpecs ?? [], by: current)
      }
      if session.cluster.maintenance.patches == nil { record.patching = nil }
      record.agreedSpec = text
      record.keep(defaultsOf: session.cluster)
      record.chosenAddresses = chosen
    }
  }

  private var checkout: GitCheckout? { GitCheckout(containing: session.state.specDirectory) }

  /// Returns `plan`, with a warning if the checkout lacks the commit that was applied last.
  ///
  /// Comparing the spec's text would miss outdated manifests and charts, and an old checkout with
  /// local edits.
  func warningOfOldCheckout(in plan: ClusterPlan) async throws -> ClusterPlan {
    guard !plan.isEmpty, plan.rollback == nil, let commit = try session.state.read().appliedCommit,
      let missing = await checkout?.missingPart(of: commit)
    else { return plan }
    let warning: String =
      "this checkout lacks \(missing), which the last `up` applied, so the plan may undo or delete "
      + "newer changes; pull or rebase first"
    var plan: ClusterPlan = plan
    plan.warnings.insert(warning, at: 0)
    plan.rollback = warning
    return plan
  }

  /// Records the files and the commit of a plan when it starts to run.
  func record(_ files: ReferencedFiles) async throws {
    if let commit = await checkout?.head(), try session.state.read().appliedCommit != commit {
      try session.state.update { $0.appliedCommit = commit }
    }
    let key = session.sealKey
    if let known = try session.state.read().agreedFiles, try files.matches(known, key: key) {
      return
    }
    // Use a fixed salt, so that EKS users, who share no state, compute the same digest.
    let seal = try files.seal(key: key, salt: session.cluster.name)
    SavedFiles.forget(in: session.state)
    try session.state.update { $0.agreedFiles = seal }
  }

  /// Returns `plan`, with warnings about new addresses, deferred changes, and a spec that is older.
  func warning(in plan: ClusterPlan) throws -> ClusterPlan {
    var plan = plan
    plan.warnings.insert(contentsOf: session.addresses.warnings, at: 0)
    plan.newHostKeys = session.newHostKeys
    plan.warnings += session.newHostKeys.sorted { $0.key < $1.key }.map {
      "\($0.key) is trusted on first use; its SSH host key is \($0.value)"
    }
    let record = try session.state.read()
    let maintenance = MaintenanceWarnings(session: session, record: record)
    plan.warnings += try maintenance.ofPatch + ServiceSharing(session).warnings()
    plan.warnings += session.cluster.keptDefaultWarnings
    guard record.agreedSpec != session.specText else { return plan }
    let before: ClusterSpec? = try record.appliedSpec()
    if !plan.isFirst, let before {
      plan.warnings += DeferredChanges.warnings(from: before, to: session.cluster)
    }
    plan.warnings += maintenance.ofEdits(after: before)
    let isCurrent: Bool = Self.onlyRemovesHosts(session.specText ?? "", from: before)
    guard
      let warning = current.warning(of: plan, in: record.replacedSpecs ?? [], isCurrent: isCurrent)
    else {
      return plan
    }
    plan.warnings.insert(warning, at: 0)
    plan.rollback = warning
    return plan
  }

  /// Whether the spec `text` differs from the spec `applied` only by the hosts that it lacks.
  static func onlyRemovesHosts(_ text: String, from applied: ClusterSpec?) -> Bool {
    guard let spec = SpecReader.read(text: text, file: "").unchecked, var rest = applied
    else { return false }
    let names: Set<String> = Set(spec.hosts.map(\.name))
    rest.hosts.removeAll { !names.contains($0.name) }
    return rest == spec.keeping(rest.keptDefaults)
  }
}
