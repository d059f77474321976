// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Catalog
import ClusterAPI
import Engine
import Findings
import Operations
import Planner
import Report
import Spec
import Values
import Verify

struct StatusCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show each host, what is wrong and what to do; exit 1 if anything is broken.",
    discussion: """
      It reads the hosts, etcd, the API and the certificates, and works while the API is down. Advice, \
      missing backups, pending reboots, the release's end of life and a newer patch release \
      do not change the exit code.

      With -o prometheus it also makes a plan, to find drift, and exits 0 whatever the metrics say.
      """
  )

  enum Format: String, ExpressibleByArgument, CaseIterable {
    case text
    case json
    case prometheus
  }

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: "Print text, json, or metrics for prometheus.")
  var output = Format.text

  @Flag(help: "Show the containers on each node instead, like crictl ps on a host.")
  var containers = false

  @Flag(name: .customLong("findings"), help: "Show only what is wrong, the likeliest cause first.")
  var onlyFindings = false

  @Flag(name: .shortAndLong, help: "Show it again every five seconds, until you press Ctrl-C.")
  var watch = false

  func validate() throws {
    if watch, containers { throw ValidationError("--watch cannot be combined with --containers") }
    if onlyFindings, containers || output == .prometheus {
      throw ValidationError("--findings cannot be combined with --containers or -o prometheus")
    }
    if output == .prometheus, watch || containers {
      throw ValidationError("-o prometheus cannot be combined with --watch or --containers")
    }
  }

  func run(_ console: Console) async throws {
    try await arguments.spec.session(
      console,
      needsRelease: output == .prometheus,
      addresses: .available,
      from: .applied
    ) { session in
      if output == .prometheus { return await console.out(try await metrics(session, console)) }
      var current: ClusterSession = session
      var operation: StatusOperation { StatusOperation(current) }
      if containers {
        let containers = try await operation.containers()
        return await console.out(
          output == .json
            ? try jsonText(containers)
            : FittedTable.text(NodeContainers.rows(containers), columns: Terminal.outputColumns)
        )
      }
      var release: ReleaseStatus?
      while true {
        let (hosts, findings) = try await operation.run()
        await console.out(try text(hosts, findings), replacing: watch)
        try await console.requireOutput()
        // Look up the release only once, so that --watch does not query the download site every
        // five seconds.
        if release == nil, !onlyFindings { release = await operation.release(hosts) }
        var notes: [String] = hosts.compactMap(\.rebootNote) + (release?.notes(at: .now()) ?? [])
        if let safety = hosts.first?.safety { notes.append(safety.text) }
        for gap in hosts.first?.unchecked ?? [] { await console.say("not checked: \(gap)") }
        for note in notes where !onlyFindings { await console.say(note) }
        guard watch else {
          let works: Bool = hosts.allSatisfy { $0.isHealthy || $0.isGone }
          guard onlyFindings || works, !findings.failsStatus else { throw ExitCode(1) }
          return
        }
        try await Task.sleep(for: .seconds(5))
        current = try await current.current()
      }
    }
  }

  private func text(_ hosts: [HostStatus], _ findings: [Finding]) throws -> String {
    if output == .json { return onlyFindings ? try jsonText(findings) : try jsonText(hosts) }
    let found: String = LineWrapper.message(findings.text, columns: Terminal.outputColumns)
    if onlyFindings {
      return findings.isEmpty ? "No findings.\n" : String(found.dropFirst())
    }
    let heading = "HOST ADDRESS ROLES NODE VERSION RUNTIME UNITS"
    return try listing(hosts, .text, heading, oftenEqual: ["RUNTIME", "VERSION"], row: Self.row)
      + found
  }

  private func metrics(_ session: ClusterSession, _ console: Console) async throws -> String {
    let cluster = session.cluster
    let operation = StatusOperation(session)
    let (hosts, findings) = try await operation.run()
    let snapshots = cluster.etcd.snapshots
    var metrics = ClusterMetrics(cluster: cluster.name, time: .now())
    metrics.add(hosts, snapshotHours: snapshots.keep > 0 ? snapshots.hours : nil)
    if let safety = hosts.first?.safety { metrics.add(safety: safety) }
    metrics.add(findings: findings)
    metrics.add(try await operation.certificates() + [CertificateStatus](ofHybridNodes: cluster))
    if let release = await operation.release(hosts) { metrics.add(release) }
    do {
      try session.requireAdmission(of: .up)
      let plan = try await session.stateReader.plan()
      metrics.add(changes: plan.changeCount + plan.leaving.count)
    } catch  where error is Failure || error is Failures {
      await console.say("no plan, so drift is unknown: \(error)")
      metrics.add(changes: nil)
    }
    return metrics.text
  }

  /// The states of units on a host that is not set up.
  private static let usual: Set = ["active", "inactive", "unknown"]

  private static func row(_ host: HostStatus) -> [String] {
    let bad = host.units.filter { $0.value != "active" }.map { "\($0.key) \($0.value)" }.sorted()
    let units =
      host.fault.map { "no answer: \($0.split(separator: "\n").first ?? "")" }
      ?? (bad.isEmpty || !host.runsKubernetes && host.units.values.allSatisfy(Self.usual.contains)
        ? "\(host.units.count - bad.count) of \(host.units.count) active"
        : bad.joined(separator: ", "))
    return [
      host.name, host.address,
      (host.roles + (host.group.map { ["member:\($0)"] } ?? [])).joined(separator: ","),
      host.node.map { $0.ready ? "Ready" : "NotReady" } ?? "-", host.node?.kubeletVersion ?? "-",
      host.node?.runtime ?? "-", units,
    ]
  }
}
