// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Essentials
import Manifests
import Platform
import Spec
import Values

/// Waits for the workloads and the command that `upgrade.between` configures.
///
/// Each wait throws `Failure` (`deadline`) with the latest reason.
struct RolloutChecks: Sendable {
  let clients: ClusterClients
  let state: StateDirectory
  let events: EventSink
  let inputs: ReaderInputs

  init(_ clients: ClusterClients, _ stateReader: StateReader) {
    self.clients = clients
    state = stateReader.state
    events = stateReader.events
    inputs = stateReader.inputs
  }

  private var timeout: Duration { .seconds(clients.cluster.upgrade.between.timeout) }

  /// Runs both checks of `upgrade.between` before a rotation restarts the named workloads.
  func wait(beforeWorkloads names: [String]) async throws {
    let between: RolloutChecksSpec = clients.cluster.upgrade.between
    if !between.workloads.isEmpty { try await wait(for: between.workloads, before: names) }
    if let command = between.command {
      try await wait(for: command, before: names, variable: "KUBEWRIGHT_WORKLOADS")
    }
  }

  func wait(for workloads: [WorkloadName], before hosts: [String]) async throws {
    try await wait(until: "the workloads are rolled out", before: hosts) { _ in
      try await clients.withAnyAPI { api in
        var lags: [PendingCondition] = []
        for workload in workloads {
          let path = "/apis/apps/v1/namespaces/\(workload.namespace)/\(workload.kind.rawValue)s"
          guard let problem = Self.problem(of: try await api.get("\(path)/\(workload.name)")) else {
            continue
          }
          lags.append(
            PendingCondition(name: "", text: "\(workload): \(problem)")
          )
        }
        return lags
      }
    }
  }

  static func problem(of object: JSONValue?) -> String? {
    guard let workload = object.flatMap({ Workload(WorkloadView($0)) }) else {
      return "it does not exist"
    }
    return workload.missing
  }

  /// Retries a command on this machine, in the spec's directory.
  ///
  /// The command receives `hosts` in the environment variable named by `variable`.
  func wait(for text: String, before hosts: [String], variable: String = "KUBEWRIGHT_HOSTS")
    async throws
  {
    if let shell = inputs.shell { return await shell(text) }
    var environment: [String: String?] = ["KUBEWRIGHT_HOSTS": "", "KUBEWRIGHT_WORKLOADS": ""]
    environment[variable] = hosts.joined(separator: " ")
    let directory = URL(filePath: state.path).absoluteURL
    let kubeconfig = directory.appending(path: "admin.conf").path
    if access(kubeconfig, R_OK) == 0 { environment["KUBECONFIG"] = kubeconfig }
    let command = LocalCommand(
      ["/bin/sh", "-c", "exec >&2\n" + text],
      environment: environment,
      directory: directory.deletingLastPathComponent().deletingLastPathComponent().path
    )
    try await wait(until: "the command succeeds", before: hosts) { rest in
      try await withThrowingTaskGroup(of: String?.self) { group -> [PendingCondition] in
        defer { group.cancelAll() }
        group.addTask {
          let outcome = try await command.outcome()
          let last = outcome.error.split(separator: "\n").suffix(3).joined(separator: " ")
          return outcome.exitCode == 0
            ? nil : "exit \(outcome.exitCode)" + (last.isEmpty ? "" : ": \(last)")
        }
        group.addTask {
          try await Task.sleep(for: max(rest, .seconds(10)))
          return "it has not finished"
        }
        return (try await group.next() ?? nil).map { [PendingCondition(name: "", text: $0)] } ?? []
      }
    }
  }

  /// `check` receives the remaining time.
  private func wait(
    until what: String,
    before hosts: [String],
    _ check: (Duration) async throws -> [PendingCondition]
  ) async throws {
    let end: Duration = Time.now + timeout
    let remedy: Remedy = """
      the run has stopped before \(NameList.of(hosts)); fix the cause or change \
      upgrade.between, then \(.runAgain)
      """
    try await WorkloadWait(
      timeout: timeout,
      events: events,
      followsOption: false,
      leastPause: .seconds(3)
    )
    .until("\(what) (upgrade.between)", remedy: remedy) { try await check(end - Time.now) }
  }
}
