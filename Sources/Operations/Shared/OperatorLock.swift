// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import FoundationEssentials
import Resources
import Spec
import Transport
import Values

/// Keeps operators who share the state from changing the cluster at the same time.
///
/// A script on each control-plane host holds a lock as long as its connection exists, so nothing
/// stays locked after a run that was killed. Only `ClusterSession.exclusively` takes it.
struct OperatorLock {
  private enum Answer: Sendable {
    /// The host is held, or has nothing to hold.
    case free
    case busy(String)
  }

  /// How often to ask for a lock that another run has, once a second.
  private static let attempts = 5

  /// Runs `body` while no other operator can change the cluster, and stores the changed state on the hosts.
  /// - Throws: `Failure` (`locked`) if another one does so already; the errors of `body`.
  static func with<Result: Sendable>(
    _ session: ClusterSession,
    _ body: () async throws -> Result
  ) async throws -> Result {
    guard try session.state.shared() != nil else { return try await body() }
    let members = session.fleet.members.filter { $0.spec.roles.contains(.controlPlane) }
    let (answers, continuation) = AsyncStream.makeStream(of: (host: String, answer: Answer).self)
    return try await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      for member in members {
        group.addTask {
          await hold(member) { continuation.yield((member.spec.name, $0)) }
        }
      }
      var waiting = Set(members.map(\.spec.name))
      for await (host, answer) in answers {
        if case .busy(let person) = answer { throw failure(person) }
        waiting.remove(host)
        if waiting.isEmpty { break }
      }
      let shared = SharedState(session)
      try await shared.settle()
      let silent = SilentHosts()
      let share = StateFolder.Sharing { try await shared.push(sparing: silent) }
      do {
        let result = try await StateFolder.$sharing.withValue(share) { try await body() }
        try await shared.push()
        return result
      } catch {
        // Others need the new certificates of a run that failed, too.
        if !(error is CancellationError) { try? await shared.push() }
        throw error
      }
    }
  }

  /// Holds the lock of a host until the task is cancelled.
  private static func hold(
    _ member: Fleet.Member,
    _ answer: @escaping @Sendable (Answer) -> Void
  ) async {
    var person = ""
    for _ in 0..<attempts {
      let result = try? await member.transport.run(
        script: SharedStateScripts.hold(for: operatorName),
        deadline: .seconds(7 * 86_400)
      ) { line in
        if line == "held" { answer(.free) }
      }
      // Hosts that do not answer hold no run up.
      guard let result, result.exitCode == HostScript.busyExitCode else { return answer(.free) }
      person = result.standardOutput.split(separator: "\n").first.map(String.init) ?? ""
      guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
    }
    answer(.busy(person))
  }

  private static var operatorName: String {
    let user = ProcessInfo.processInfo.environment["USER"] ?? "root"
    return "\(user)@\(ProcessInfo.processInfo.hostName)"
  }

  private static func failure(_ person: String) -> Failure {
    Failure(
      .locked,
      "another operator is changing this cluster",
      why: person.isEmpty ? nil : "\(TerminalText.escape(person)) has started a run",
      remedy: "wait until it ends, then run the command again"
    )
  }
}
