// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
package import Findings
import PKI
import Planner
import Spec
import Values

/// Reads which operations have not finished, and whether one is running.
extension ClusterSession {
  /// Returns all unfinished work, which decides what may start, and what `status` and `reset` do.
  package func unfinishedOperations() throws -> [UnfinishedOperation] {
    let record: StateRecord = try state.read()
    var found: [UnfinishedOperation] = []
    if let restore = record.unfinishedRestore {
      let progress: UnfinishedOperation.RestoreProgress =
        switch restore.phase {
        case .stopped: .stopped
        // A kubelet would start pods without their data.
        case .serving: restore.volumes == nil ? .dataIsBack : .stopped
        case .started, .ended: .started
        }
      found.append(.restore(command: restore.source.command, progress))
    } else if record.etcd.phase == .restoring {
      // Earlier Kubewright versions did not record the source.
      found.append(.restore(command: "kubewright restore SAME-ARGUMENTS", .stopped))
    }
    if let phase = record.recovery { found.append(.recovery(hasAccess: phase != .lockedOut)) }
    if let revocation = record.revocation { found.append(.revocation(command: revocation.command)) }
    if state.hasAuthorities {
      found += try rotations(ending: record.endingRotations ?? []).map(UnfinishedOperation.rotation)
    }
    if let run = record.unfinishedRun { found.append(.up(upgradingTo: run.upgrade?.description)) }
    if record.isTakingOver { found.append(.takeover) }
    switch record.patching?.phase {
    case .upgrading, .rebooting: found.append(.patch)
    case .halted: found.append(.haltedPatch(reason: record.patching?.reason))
    case .idle, nil: break
    }
    let stops: [UnfinishedOperation] = cluster.listedHosts.compactMap { host in
      record.baselines?[host.name]?.harms.map { .stop(host: host.name, regressions: $0) }
    }
    found = stops + found
    guard let reboot = record.reboot else { return found }
    let pending: [String] = cluster.hosts.map(\.name).filter { reboot.pending.contains($0) }
    guard !pending.isEmpty else { return found }
    let booting: [String] = reboot.boots.keys.sorted()
    return found + [.reboot(command: reboot.request.command, pending: pending, booting: booting)]
  }

  /// Returns the leftovers of earlier runs that still exist; none if the API does not answer.
  func leftovers(withHosts: Bool) async -> [Failure] {
    guard (try? state.read())?.hasLeftovers == true,
      let clients = try? await stateReader.recordedControlPlane().clients
    else { return [] }
    let comparison: FinalComparison = FinalComparison(clients, stateReader)
    let hosts: [Failure]? = withHosts ? try? await comparison.recordedHosts() : nil
    return (hosts ?? []) + ((try? await comparison.recordedWorkloads()) ?? [])
  }

  private func rotations(ending: [RotatedKey]) throws -> [RotatedKey] {
    let store: any CredentialStore = stateReader.store
    // Report only one CA. A single `rotate-ca` finishes all CAs that had expired, and a second one
    // would begin a new rotation.
    let keys: [RotatedKey?] = [
      try AuthorityName.allCases.first { try store.rotation(of: $0) != .none }
        .map(RotatedKey.authority) ?? ending.first { $0.authority != nil },
      try store.encryptionKeyRotation() != .none || ending.contains(.secrets) ? .secrets : nil,
      try store.tokenKeyRotation() != .none || ending.contains(.tokens) ? .tokens : nil,
    ]
    return keys.compactMap(\.self)
  }

  func activity() async throws -> Activity {
    if state.isLocked { return .running(by: nil) }
    guard try state.shared() != nil else { return .idle }
    let outcomes = try await fleet.each(of: cluster.hosts(with: .controlPlane).map(\.name)) {
      try await $0.output(of: SharedStateScripts.activity)
    }
    let answers: [[Substring]] = outcomes.values.compactMap { try? $0.get().split(separator: "\n") }
    if let answer = answers.first(where: { $0.count > 1 }) {
      return .running(by: String(answer[1].prefix(100)))
    }
    return if case .behind = freshness { .outdated } else { .idle }
  }
}
