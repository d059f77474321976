// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Spec
import Transport
import Values

extension Applier {
  /// Waits until `hosts` pass the health checks of `stage`, and finds out why if they do not.
  /// - Throws: `Failure` or `Failures` with the hosts' own reports.
  func pass(_ stage: Stage, hosts: [String]) async throws {
    let end = Time.now + gate.timeout
    let watch = watch(stage, hosts: hosts)
    do {
      try await gate.pass(stage, hosts: hosts) { try await watch.check() }
    } catch let failure as Failure where failure.kind == .deadline {
      if survey.cluster.isEKS { return try await checkJoins(after: failure, hosts: hosts) }
      throw await diagnosed(failure, stage: stage, hosts: hosts)
    } catch let failure as Failure where failure.kind.isAccessDenied {
      guard let eks = gate.clients.eks else { throw failure }
      if await eks.isFirstReport() {
        await events(
          .note("\(failure)\n  until then, Kubewright asks the hosts whether they are Ready")
        )
      }
      try await checkJoins(after: failure, hosts: hosts, until: end)
    }
  }

  /// Waits until the hosts of an EKS cluster report that they are Ready, or reports why they are not.
  ///
  /// This also works for an operator who lacks permission to see nodes.
  private func checkJoins(
    after failure: Failure,
    hosts: [String],
    until end: Duration = Time.now
  ) async throws {
    while true {
      let found = try await joinProblems(after: failure, hosts: hosts)
      guard !found.isEmpty else {
        await events(
          .note("the hosts report that they are Ready, but you cannot see it: \(failure.why ?? "")")
        )
        return
      }
      guard Time.now < end else { throw Failures(found) }
      await events(
        .waiting(what: "the hosts report that they are Ready", detail: found.first?.what ?? "")
      )
      try await Time.sleep(for: .seconds(3))
    }
  }

  /// Returns why the hosts have not joined, as they report it; `failure` if they find no reason.
  private func joinProblems(after failure: Failure, hosts: [String]) async throws -> [Failure] {
    let controlPlane = survey.controlPlane
    let answers = try await fleet.each(of: hosts) { member -> [Failure] in
      guard let check = try await controlPlane.joinCheck(on: member) else { return [failure] }
      if check.isReady { return [] }
      return check.findings.isEmpty ? [failure] : check.findings
    }
    var found: [Failure] = []
    for name in hosts {
      switch answers[name] {
      case .success(let failures): found += failures
      case .failure(let noAnswer): found += [failure, noAnswer]
      case nil: found.append(failure)
      }
    }
    var distinct: [Failure] = []
    for failure in found where !distinct.contains(failure) { distinct.append(failure) }
    return distinct
  }

  /// Checks that EKS accepts the new AWS credentials of kubelets that do not use them yet.
  /// - Throws: `Failures` with the hosts' own reports.
  func confirmCredentials(of batch: [HostPlan]) async throws {
    let hosts = batch.filter(\.renewsCredentials).map(\.host)
    guard !hosts.isEmpty else { return }
    let controlPlane = survey.controlPlane
    let end = Time.now + gate.grace
    while true {
      let answers = try await fleet.all(of: hosts) { member in
        try await controlPlane.joinCheck(on: member)?.rejections ?? []
      }
      let faults = hosts.flatMap { answers[$0] ?? [] }
      guard let first = faults.first else { return }
      guard Time.now < end else {
        await events(
          .note(
            "warning: \(hosts.joined(separator: ", ")) can work for 15 minutes at most without valid "
              + "AWS credentials; to keep the former ones, restore the certificates and the settings in "
              + "controlPlane.eks.hybrid, and run `kubewright up` again"
          )
        )
        throw Failures(faults)
      }
      await events(.waiting(what: "EKS accepts the new AWS credentials", detail: first.what))
      try await Time.sleep(for: .seconds(3))
    }
  }

  /// Returns the failure with the last log lines of the stage's units.
  func diagnosed(_ failure: Failure, stage: Stage, hosts: [String]) async -> Failure {
    var failure = failure
    if stage <= .controlPlane, let advice = survey.controlPlane.etcd?.advice {
      failure.recommend(advice)
    }
    var report: [String] = []
    for name in await gate.suspects(among: hosts, in: stage) {
      guard let member = fleet[name] else { continue }
      let script = units(of: stage, on: name).map(\.name).map { unit in
        "printf '%s\\n' \(Shell.quote("--- \(name) \(unit)"))\n"
          + "systemctl is-active \(Shell.quote(unit)) 2>/dev/null\n"
          + "journalctl -u \(Shell.quote(unit)) -n 8 --no-pager -o cat 2>/dev/null\n"
      }.joined()
      let result = try? await member.transport.run(
        script: script,
        deadline: .seconds(30),
        onLine: { _ in }
      )
      report.append(result?.standardOutput ?? "--- \(name) does not answer")
    }
    failure.why = ([failure.why ?? ""] + report).joined(separator: "\n")
    return failure
  }

  /// Watches the units that the stage's gate waits for.
  ///
  /// The scheduler and the controller manager may crash until the API server is ready.
  func watch(_ stage: Stage, hosts: [String]) -> CrashWatch {
    var watched: [String: [String]] = [:]
    for host in hosts {
      watched[host] = units(of: stage, on: host)
        .filter { !$0.waitsByRestarting }
        .filter { stage != .controlPlane || $0.name == "\(APIServer.name).service" }
        .map(\.name)
    }
    return CrashWatch(fleet: fleet, units: watched)
  }

  private func units(of stage: Stage, on host: String) -> [Resources.Unit] {
    let stage = stage == .nodes ? .workers : stage
    return survey.host(host)?.desired.compactMap { item in
      guard item.stage == stage, case .unit(let unit) = item.resource else { return nil }
      return unit
    } ?? []
  }
}
