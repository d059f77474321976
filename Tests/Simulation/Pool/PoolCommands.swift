// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Findings
import Operations
import PKI
import Planner
import Spec
import Values

/// Calls the operations for a cluster with an open group in the same order as the command line.
struct PoolCommands {
  static let specText = "pool"
  private static let timeout = HealthCheck.defaultTimeout

  var owner: SimulatedOperator
  let spec: ClusterSpec

  static func newLoop() -> MaintenanceLoop { MaintenanceLoop(timeout: timeout) }

  /// The spec with the members on record.
  var cluster: ClusterSpec { (try? owner.state.read().completing(spec)) ?? spec }

  /// Returns the token that `render` puts into the user data.
  func token() async -> String {
    guard let pki = try? await owner.credentials.load(cluster: spec).bundle else { return "" }
    return JoinAccess(spec.openGroups[0], of: spec, pki: pki)?.token.revealText() ?? ""
  }

  /// Runs `maintain`, and returns whether it has ended without errors.
  @discardableResult
  func maintain(once: Bool, with loop: MaintenanceLoop = newLoop()) async -> Bool {
    while !Task.isCancelled {
      switch await attempt("maintain", { try await loop.serve($0, once: once) }) {
      case true?: return await !loop.hasErrors
      case false?: continue
      case nil where once: return false
      case nil: try? await Time.sleep(for: .seconds(10))
      }
    }
    return false
  }

  /// Runs `up --yes`, and returns the changes in its plans; nil if it fails.
  func up() async -> [String]? {
    await attempt("up") { try await $0.exclusively(.up, apply).changes }
  }

  /// Runs `up --yes`, and returns why it exits with an error, unless that is only about `host`.
  func faultOfUp(except host: String?) async -> String? {
    guard let left = await attempt("up", { try await $0.exclusively(.up, apply).left ?? [] }) else {
      return "it fails"
    }
    return left.first { reason in host.map { !reason.hasPrefix("\($0): ") } ?? true }
  }

  /// Runs `status`, and returns the findings that make it exit with an error, except those of `host`.
  func faults(except host: String?) async -> [String] {
    let findings: [Finding]? = await attempt("status") {
      try await StatusOperation($0).run().findings
    }
    return findings?.filter { $0.severity == .broken && (host == nil || $0.host != host) }
      .map(\.description) ?? ["it fails"]
  }

  /// Returns the changes, and the reasons for an exit code other than 0.
  private func apply(_ session: ClusterSession) async throws -> (changes: [String], left: [String]?)
  {
    var early: [String]?
    do { early = try await changeMembers(session) } catch { await report(error, of: "up") }
    let current = try await session.current()
    let approval = Approval(allowsLosses: true) { _ in true }
    let outcome = try await ApplyOperation(
      current,
      timeout: Self.timeout,
      verifies: false,
      approval: approval
    ).run()
    let changes = if let early { early } else { try await changeMembers(current) ?? [] }
    func reasons(_ left: RunLeftovers) -> [String]? {
      left.summary == nil ? nil : left.reasons + left.leftovers.map(\.description)
    }
    return switch outcome {
    case .applied(let plan, _, let left): (changes + [PlanText.render(plan, .brief)], reasons(left))
    case .unchanged(_, _, let left): (changes, reasons(left))
    case .declined: (changes, nil)
    }
  }

  private func pool(_ session: ClusterSession) -> OpenGroupOperation {
    OpenGroupOperation(session, timeout: Self.timeout)
  }

  /// Returns the lines of the plan; nil if the spec has not been applied.
  private func changeMembers(_ session: ClusterSession) async throws -> [String]? {
    guard pool(session).isReady else { return nil }
    var lines: [String] = []
    try await pool(session).run { plan in
      lines = plan.lines
      return true
    }
    return lines
  }

  func reset(_ hosts: [String]) async -> [String]? {
    await attempt("reset") { try await ResetOperation($0, hosts: hosts) { _ in true }.run() ?? [] }
  }

  /// Returns whether the backup is made.
  func backUp() async -> Bool {
    await attempt("backup") { try await owner.backUp($0) } != nil
  }

  /// Runs `state share`, and returns whether it succeeds.
  func share() async -> Bool { await attempt("share") { try await owner.share(in: $0) } != nil }

  /// Runs `state pull`, and returns whether it succeeds.
  func pull() async -> Bool {
    do {
      return try await owner.withSession(spec, Self.specText) {
        try await SharedState($0).pull(passphrase: SimulatedOperator.passphrase) > 0
      }
    } catch {
      await report(error, of: "pull")
      return false
    }
  }

  /// Runs a command; only after a real conflict does its operator pull, and run it again.
  private func attempt<Value: Sendable>(
    _ command: String,
    mayPull: Bool = true,
    _ work: (ClusterSession) async throws -> Value
  ) async -> Value? {
    do { return try await checked(work) } catch {
      await report(error, of: command)
      guard await owner.world.checkRequestForPull(in: "\(error)", to: owner), mayPull, await pull()
      else { return nil }
      return await attempt(command, mayPull: false, work)
    }
  }

  /// Runs a session, and checks the shared state at its start and at its end.
  private func checked<Value: Sendable>(
    _ work: (ClusterSession) async throws -> Value
  ) async throws -> Value {
    let patience: Duration = .seconds(300)
    guard owner.sharedVersion > 0 else {
      return try await owner.withSession(spec, Self.specText, lockTimeout: patience, work)
    }
    let world: World = owner.world
    let versions: [String: Int] = await world.sharedVersions
    let uptime: Int? = await world.uptime
    // Another command in the same directory may be changing it.
    let wasSettled: Bool = !owner.state.isLocked && !owner.hasUnsharedChanges
    let value: Value = try await owner.withSession(spec, Self.specText, lockTimeout: patience) {
      try await world.checkStart(of: owner, with: $0.state.sharedVersion(), after: versions)
      return try await work($0)
    }
    try CrashInjector.requireLife()
    if wasSettled, !owner.state.isLocked { await world.checkEnd(of: owner, uptime: uptime) }
    return value
  }

  private func report(_ error: any Error, of command: String) async {
    if error is CancellationError { return }
    await owner.world.log("\(owner.name): \(command) failed: \(error)")
    _ = await owner.world.checkRequestForPull(in: "\(error)", to: owner)
    let kinds = Failures(in: error).failures.map(\.kind)
    if kinds.isEmpty || kinds.contains(.internalError) {
      await owner.world.violate(.errorsAreForUsers, "\(error)")
    }
  }
}
