// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Resources
import Spec
import Transport
import Values

/// Runs the steps that update and reboot hosts.
struct Rebooter: Sendable {
  let observedState: ObservedState
  let fleet: Fleet
  let state: StateDirectory
  /// The time limit of other waits.
  let timeout: Duration
  let events: EventSink

  /// The time limit for a reboot; the firmware of a large server needs many minutes.
  private var bootLimit: Duration { max(timeout, .seconds(900)) }

  func updatePackages(of hosts: [String]) async throws {
    _ = try await fleet.all(of: hosts) { member in
      let host = member.spec.name
      guard let manager = observedState.facts[host]?.packageManager?.rawValue else { return }
      await events(.phase("\(host): update the packages"))
      let result = try await member.access.run(
        .updatePackages(manager: manager),
        of: observedState.cluster.name,
        events
      )
      try await require(result, on: host, or: "cannot update the packages, so it has not rebooted")
    }
  }

  /// Reboots hosts, and waits until they answer with another boot ID.
  ///
  /// The old boot ID is recorded before the reboot is requested, so a resumed run reboots no host
  /// twice.
  func reboot(_ hosts: [String], isIfNeeded: Bool) async throws {
    let recorded = try state.read().reboot?.boots ?? [:]
    let boots = try await fleet.all(of: hosts) { member -> String? in
      let host = member.spec.name
      if let boot = recorded[host] { return boot }
      let facts = try await member.access.probe().facts
      guard !isIfNeeded || facts.needsReboot else {
        await events(.note("\(host): needs no reboot"))
        return nil
      }
      guard let boot = facts.bootID else {
        throw Failure(.step, "cannot read its boot ID", remedy: "reboot it by hand")
      }
      return boot
    }.compactMapValues(\.self)
    try state.update { $0.reboot?.boots.merge(boots) { $1 } }
    try await state.share()
    _ = try await fleet.all(of: Array(boots.keys)) { member in
      try await end(boots[member.spec.name] ?? "", of: member)
    }
  }

  private func end(_ boot: String, of member: Fleet.Member) async throws {
    let host = member.spec.name
    await events(.phase("\(host): reboot"))
    var isTold = false
    try await wait(for: member) { present in
      guard present == boot else { return nil }
      guard !isTold else { return "it has not gone down yet" }
      do {
        let result = try await member.access.run(
          .reboot(from: boot),
          of: observedState.cluster.name,
          events
        )
        // The shutdown may kill the script with a signal.
        if result.exitCode < 128 {
          try await require(result, on: host, or: "cannot reboot")
          isTold = true
        }
      } catch let failure as Failure where [.unreachable, .deadline].contains(failure.kind) {
        // The shutdown may also close the connection. If the host stays up, the reboot is requested
        // again.
      }
      return "it is shutting down"
    }
    await events(.note("\(host): has booted"))
    // The following waits report a host or a pod that still fails.
    _ = try? await member.access.run(.finishBoot, of: observedState.cluster.name, events)
  }

  /// Waits for the hosts that an interrupted run has told to reboot.
  func awaitAnswers(of hosts: [String]) async throws {
    _ = try await fleet.all(of: hosts) { try await wait(for: $0) { _ in nil } }
  }

  /// Polls `check` with the host's boot ID until it returns no reason to wait.
  private func wait(for member: Fleet.Member, _ check: (String) async throws -> String?)
    async throws
  {
    let host = member.spec.name
    let poll = Poll(until: "\(host) is back", timeout: bootLimit, events)
    while true {
      var boot: String? = nil
      var reason: String? = "it is shutting down"
      do { boot = try await member.access.bootID() } catch let failure as Failure {
        reason = failure.cause
      }
      if let boot { reason = try await check(boot) }
      guard let reason else { return }
      if try await poll.again(reason, after: .seconds(2)) { continue }
      var failure = poll.failure(reason)
      failure.recommend(
        "check its console, and \(.runAgain) when it is back; no further host was rebooted"
      )
      throw failure
    }
  }

  private func require(_ result: ScriptResult, on host: String, or what: String) async throws {
    let report = result.standardOutput.split(separator: "\n")
      .compactMap { HostScript.parse(resultLine: String($0)) }.last
    guard result.exitCode == 0 else {
      let log = report?.phase == .fail ? report.map { [$0.message] + $0.log } : nil
      throw Failure(
        .step,
        host: host,
        what,
        why: observedState.cluster.redacting(log?.joined(separator: "\n") ?? result.standardError),
        remedy: Applier.continueRemedy
      )
    }
    if let note = report?.message, !note.isEmpty { await events(.note("\(host): \(note)")) }
  }
}
