// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Findings
import PKI
import Planner
import Spec
import Values

/// Reads which operations have not finished, and whether one is running.
extension ClusterSession {
  func unfinishedOperations() throws -> [UnfinishedOperation] {
    let record: StateRecord = try state.read()
    var found: [UnfinishedOperation] = []
    if let restore = record.unfinishedRestore {
      let progress: UnfinishedOperation.RestoreProgress =
        switch restore.phase {
        case .stopped: .stopped
        case .serving: .dataIsBack
        case .started, .ended: .started
        }
      found.append(.restore(command: restore.source.command, progress))
    } else if record.etcd.phase == .restoring {
      // Earlier Kubewright versions did not record the source.
      found.append(.restore(command: "kubewright restore SAME-ARGUMENTS", .stopped))
    }
    if record.recovery != nil {
      found.append(
        .rotation(
          of: "the lost CAs, whose certificates may still work,",
          command: "kubewright state recover"
        )
      )
    }
    if let revocation = record.revocation {
      found.append(
        .rotation(of: "the keys of a revoked host or operator", command: revocation.command)
      )
    } else if state.hasAuthorities {
      found += try rotations()
    }
    // An unfinished restore or rotation includes its own `up`, so do not report that separately.
    if found.isEmpty, let run = record.unfinishedRun {
      found.append(.up(upgradingTo: run.upgrade?.description))
    }
    let stops: [UnfinishedOperation] = cluster.hosts.compactMap { host in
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

  private func rotations() throws -> [UnfinishedOperation] {
    let store: any CredentialStore = stateReader.store
    var found: [UnfinishedOperation] = []
    // Report only one CA. A single `rotate-ca` finishes all CAs that had expired, and a second one
    // would begin a new rotation.
    if let name = try AuthorityName.allCases.first(where: { try store.rotation(of: $0) != .none }) {
      let command: String = "kubewright certs rotate-ca \(name.rawValue)"
      found.append(.rotation(of: "the \(name.rawValue) CA", command: command))
    }
    if try store.encryptionKeyRotation() != .none {
      found.append(
        .rotation(of: "the encryption key for Secrets", command: "kubewright secrets rotate-key")
      )
    }
    if try store.tokenKeyRotation() != .none {
      found.append(.rotation(of: "the token signing key", command: "kubewright tokens rotate-key"))
    }
    return found
  }

  func activity() async throws -> Activity {
    if state.isLocked { return .running(by: nil) }
    guard let known = try state.shared() else { return .idle }
    let outcomes = try await fleet.each(of: cluster.hosts(with: .controlPlane).map(\.name)) {
      try await $0.output(of: SharedStateScripts.activity)
    }
    let answers: [[Substring]] = outcomes.values.compactMap { try? $0.get().split(separator: "\n") }
    if let answer = answers.first(where: { $0.count > 1 }) {
      return .running(by: String(answer[1].prefix(100)))
    }
    // The next version may be our own unconfirmed upload from an interrupted run.
    let own: Int = known.version + (known.sent == nil ? 0 : 1)
    let versions: [Int] = answers.compactMap(\.first).compactMap { Int($0) }
    return versions.contains { $0 > own } ? .outdated : .idle
  }
}
