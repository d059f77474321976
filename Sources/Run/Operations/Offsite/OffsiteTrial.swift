// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Spec
import Transport
import Values
import Verify

/// Makes the parts of `offsite.repository`, and has hosts with new settings send their first copy.
///
/// The hosts remember a success, so the next `up` of any operator repeats a failed trial.
package struct OffsiteTrial: Sendable {
  private let session: ClusterSession
  private let timeout: Duration

  package init(_ session: ClusterSession, timeout: Duration) {
    self.session = session
    self.timeout = timeout
  }

  /// Returns the outcome of a run with a check for each host that has tried new settings.
  ///
  /// It follows the run, because the state of a new cluster is shared only then.
  package func adding(to outcome: ApplyOperation.Outcome) async throws -> ApplyOperation.Outcome {
    switch outcome {
    case .declined: outcome
    case .unchanged(let plan, let checks, let left):
      .unchanged(plan, checks: try await checks + run(without: left), left)
    case .applied(let plan, let checks, let left):
      .applied(plan, checks: try await checks + run(without: left), left)
    }
  }

  private func run(without left: RunLeftovers) async throws -> [Check] {
    let hosts: [String] = Offsite.senders(in: session.cluster).filter { left.failures[$0] == nil }
    guard !hosts.isEmpty else { return [] }
    try await session.state.share()
    await session.events(.phase("check the repository"))
    let fleet: Fleet = session.stateReader.guardedFleet()
    let members: [String] = session.cluster.hosts(with: .etcd).map(\.name).filter(hosts.contains)
    // etcd's hosts share their parts, so they make them one at a time.
    let batches: [[String]] = members.map { [$0] } + [hosts.filter { !members.contains($0) }]
    var checks: [Check] = []
    var trials: Set<Offsite.Trial> = []
    for batch in batches where checks.allSatisfy(\.passed) {
      let outcomes: Fleet.Outcomes<Offsite.Trial> = try await fleet.each(of: batch, attempt)
      for (host, outcome) in outcomes.sorted(by: { $0.key < $1.key }) {
        if let check = await check(host, outcome) { checks.append(check) }
        if case .success(let trial) = outcome { trials.insert(trial) }
      }
    }
    guard checks.allSatisfy(\.passed) else { return checks }
    for (trial, note) in Self.notes where trials.contains(trial) {
      await session.events(.note(note))
    }
    return checks
  }

  private static let notes: [(Offsite.Trial, String)] = [
    (
      .sends,
      "the hosts now send their volumes in the background, and `kubewright status` watches that"
    ),
    (
      .waits,
      "the repository has recent copies from other machines, which may still run; the new hosts "
        + "send there once those have missed a copy"
    ),
  ]

  private func check(_ host: String, _ outcome: Result<Offsite.Trial, Failure>) async -> Check? {
    switch outcome {
    case .success(.known): return nil
    case .success(.works), .success(.sends), .success(.waits):
      return Check(area: "offsite", subject: host, passed: true, detail: "the repository works")
    case .success(.unsupported):
      await session.events(
        .note("warning: \(host) sends no copies: switches and 32-bit x86 hosts cannot")
      )
      return nil
    case .failure(let failure) where failure.kind == .unreachable:
      await session.events(.note("warning: \(host) does not answer, so its copies are not tried"))
      return nil
    case .failure(let failure):
      await session.events(.note("error: \(failure)"))
      return Check(area: "offsite", subject: host, passed: false, detail: failure.what)
    }
  }

  @Sendable private func attempt(on member: Fleet.Member) async throws -> Offsite.Trial {
    let result: ScriptResult = try await member.transport.run(
      script: Offsite.trial(seconds: max(60, timeout.components.seconds)),
      // etcd's snapshot has its own limit.
      deadline: timeout * 4 + .seconds(1500),
      onLine: { _ in }
    )
    let answer = String(result.standardOutput.split(separator: "\n").last ?? "")
    if result.exitCode == 0, let trial = Offsite.Trial(rawValue: answer) { return trial }
    throw Failure(
      .step,
      host: member.spec.name,
      "cannot send copies to offsite.repository",
      why: result.standardError.split(separator: "\n").suffix(4)
        .map { TerminalText.escape(String($0)) }.joined(separator: "\n"),
      remedy: "correct the repository or its credentials, and run `kubewright up` again"
    )
  }
}
