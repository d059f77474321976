// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Lists unfinished operations before the faults, and hides faults that only reflect their pending
/// work.
extension Evidence {
  static let runningRule: String = "operation-running"

  package var findings: [Finding] {
    // The run that sets a member up has not installed its services yet.
    let joining: Set<String?> = Set(hosts.filter { !$0.spec.hasJoined }.map(\.name))
    let all: [Finding] = faults.filter { !activity.isRunning || !joining.contains($0.host) }
    let stop: UnfinishedOperation? = unfinished.first(where: \.stopsCluster)
    let operations: [UnfinishedOperation] =
      stop.map { [$0] } ?? unfinished.filter { $0.isReported(among: unfinished) }
    let left: [Finding] = all.filter { fault in !operations.contains { explains($0, fault) } }
    let first: [Finding] = operations.map { operation -> Finding in
      if case .stop = operation {
        let remedy: String =
          "fix the cause, then repeat that run's command; it lists the alternatives"
        return Self.finding("operation-stopped", .advice, operation.summary, remedy: remedy)
      }
      let hidden: [Finding] = all.filter { explains(operation, $0) }
      let condition: String =
        activity.isRunning
        ? "if the problem persists after that run, "
        : left.isBroken ? "fix the other problems; then " : ""
      let least: Finding.Severity = operation.retiresKeys && !activity.isRunning ? .unsafe : .advice
      var finding: Finding = Self.finding(
        "operation-unfinished",
        operation.stopsCluster || hidden.isBroken ? .broken : least,
        operation.summary,
        remedy: "\(condition)run `\(operation.command)`"
      )
      if operation.stopsCluster {
        finding.remedies.append(
          "to roll back to the previous data, run `kubewright restore --undo`"
        )
      }
      return finding
    }
    return otherRuns + first + (stop == nil ? left : left.map(Self.whileStopped))
      + leftovers.map { Self.finding(leftOver: $0) }
  }

  private static func finding(leftOver failure: Failure) -> Finding {
    var named: Failure = failure
    named.what = (failure.host.map { "\($0) " } ?? "") + failure.what
    var finding = Finding(named, about: .object(title: named.what))
    finding.rule = "left-over"
    return finding
  }

  private var otherRuns: [Finding] {
    switch activity {
    case .idle: return []
    case .running(let person):
      let what: String = "a run \(person.map { "of \($0)" } ?? "on this machine") is in progress"
      let remedy: String = "wait until that run finishes before you repair anything"
      return [Self.finding(Self.runningRule, .advice, what, remedy: remedy)]
    case .outdated:
      let what: String = "another operator has changed the cluster, and may not have finished"
      let remedy: String = "run `kubewright state pull`, and then `kubewright status` again"
      return [Self.finding("state-outdated", .advice, what, remedy: remedy)]
    }
  }

  private static func finding(
    _ rule: String,
    _ severity: Finding.Severity,
    _ what: String,
    remedy: String
  ) -> Finding {
    var finding = Finding(severity, .object(title: rule), what, remedies: [remedy])
    finding.rule = rule
    return finding
  }

  /// The rules for services and members that a restore has not started yet.
  private static let unstarted: Set<String> = [
    ServiceDown.name, ServerDown.name, EtcdDown.name, EtcdDataMissing.name,
  ]
  /// The rules whose faults can be repaired without Kubewright.
  private static let manual: Set<String> = MachineError.names.union([
    ClockSkew.name, DiskMissing.name, DiskStalled.name,
  ])
  /// The rules for machine faults that can make a restore fail.
  private static let blockers: Set<String> = manual.union([HostUnreachable.name, AddressLost.name])

  private func explains(_ operation: UnfinishedOperation, _ fault: Finding) -> Bool {
    let host: String = fault.host ?? ""
    let isDrained: Bool =
      fault.rule == NodeCordoned.name && hosts.first { $0.name == host }?.node?.cordon == .byRun
    let isUndone: Bool = fault.isUnfinishedWork || fault.rule == EtcdMembers.name
    switch operation {
    case .up, .recovery, .revocation, .rotation, .restore(_, .started):
      return isDrained || isUndone
    case .takeover, .patch, .haltedPatch: return false
    case .stop(let held, _): return isDrained && host == held
    case .reboot(_, let pending, let booting):
      // A rebooting host's faults are hidden only while a run waits for it; otherwise they need
      // attention.
      return isDrained && pending.contains(host) || activity.isRunning && booting.contains(host)
    case .restore(_, .dataIsBack):
      // A finding with a log is not hidden: its service has tried to start, and failed.
      return isUndone
        || Self.unstarted.contains(fault.rule) && fault.log == nil
    case .restore(_, .stopped):
      return !Self.blockers.contains(fault.rule)
        && !["etcd.service", "kube-apiserver.service"].contains(fault.log ?? "")
    }
  }

  /// Returns the finding with remedies that are safe while a restore has stopped the cluster.
  ///
  /// The usual remedies would start the cluster with `up`, or begin another restore.
  private static func whileStopped(_ fault: Finding) -> Finding {
    var fault: Finding = fault
    guard !manual.contains(fault.rule) else {
      fault.remedies.removeAll { $0.contains("`kubewright ") }
      return fault
    }
    fault.remedies =
      fault.log == nil
      ? ["repair the host, or replace it in the spec"]
      : KnownError.remedies(for: fault)
    return fault
  }
}
