// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
import Values

/// Records which specs were applied, to recognize one that comes back.
struct SpecHistory {
  let session: ClusterSession

  private var current: ReplacedSpec {
    ReplacedSpec(session.specText ?? "", hosts: session.cluster.hosts.map(\.name))
  }

  /// Records that the user has agreed to the session's spec.
  func record() throws {
    guard let text = session.specText, try session.state.read().agreedSpec != text else { return }
    try session.state.update { record in
      if let former = record.agreedSpec {
        let hosts = SpecReader.read(text: former, file: "").spec?.hosts.map(\.name) ?? []
        record.replacedSpecs = ReplacedSpec(former, hosts: hosts)
          .added(to: record.replacedSpecs ?? [], by: current)
      }
      record.agreedSpec = text
    }
  }

  /// Records the files of a plan that begins to run.
  func record(_ files: NamedContents) throws {
    let key = session.sealKey
    if let known = try session.state.read().agreedFiles, try files.matches(known, key: key) {
      return
    }
    // With a fixed salt, operators of EKS who share no state have the same record.
    let seal = try files.seal(key: key, salt: session.cluster.name)
    try session.state.update { $0.agreedFiles = seal }
  }

  /// Returns `plan`, with a warning if its spec is older than the one that was applied last.
  func warning(in plan: ClusterPlan) throws -> ClusterPlan {
    let record = try session.state.read()
    guard record.agreedSpec != session.specText,
      let warning = current.warning(of: plan, in: record.replacedSpecs ?? [])
    else { return plan }
    var plan = plan
    plan.warnings.insert(warning, at: 0)
    plan.rollback = warning
    return plan
  }
}
