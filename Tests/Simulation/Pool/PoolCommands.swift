// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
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

  /// The spec with the members on record.
  var cluster: ClusterSpec { (try? owner.state.read().completing(spec)) ?? spec }

  /// Returns the token that `render` puts into the user data.
  func token() async -> String {
    guard let pki = try? await owner.credentials.load(cluster: spec).bundle else { return "" }
    return JoinAccess(spec.openGroups[0], of: spec, pki: pki)?.token.revealText() ?? ""
  }

  /// Runs `maintain`, and returns whether it has ended without errors.
  @discardableResult
  func maintain(once: Bool) async -> Bool {
    let loop = MaintenanceLoop(timeout: Self.timeout, passphrase: nil, connect: owner.world.connect)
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
    await attempt("up") { session in
      var early: [String]?
      do { early = try await changeMembers(session) } catch { await report(error, of: "up") }
      return try await pool(session).withMembers { current in
        let approval = Approval(allowsLosses: true) { _ in true }
        let outcome = try await ApplyOperation(
          current,
          timeout: Self.timeout,
          verifies: false,
          approval: approval
        ).run()
        let changes = if let early { early } else { try await changeMembers(current) ?? [] }
        guard case .applied(let plan, _, _) = outcome else { return changes }
        return changes + [PlanText.render(plan, .brief)]
      }
    }
  }

  private func pool(_ session: ClusterSession) -> OpenGroupOperation {
    OpenGroupOperation(session, timeout: Self.timeout, connect: owner.world.connect)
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

  private func attempt<Value: Sendable>(
    _ command: String,
    _ work: (ClusterSession) async throws -> Value
  ) async -> Value? {
    do { return try await owner.withSession(spec, Self.specText, work) } catch {
      await report(error, of: command)
      return nil
    }
  }

  private func report(_ error: any Error, of command: String) async {
    if error is CancellationError { return }
    await owner.world.log("\(command) failed: \(error)")
    let kinds = Failures(in: error).failures.map(\.kind)
    if kinds.isEmpty || kinds.contains(.internalError) {
      await owner.world.violate(.errorsAreForUsers, "\(error)")
    }
  }
}
