// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Engine
import Essentials
import Findings
import Planner
import Resources
import Spec
import Values

/// Collects the state of a cluster for its administrators.
package struct ReportOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// - Throws: `Failure` (`state`) if the cluster was never created.
  package func run() async throws -> ClusterReport {
    let cluster = session.cluster
    let certificates = cluster.manages(.keys) ? try await CertificatesOperation(session).run() : []
    let network = cluster.network
    let status = StatusOperation(session)
    let (hosts, findings, lost) = try await status.diagnose()
    return ClusterReport(
      name: cluster.name,
      version: cluster.kubernetes.version.description,
      time: Self.text(of: Date()),
      networks: cluster.manages(.servers)
        ? ["Pods use \(network.podCIDRs), and services \(network.serviceCIDRs)."] : [],
      groups: groups,
      hosts: hosts,
      certificates: certificates,
      difference: try await difference(),
      runs: Self.runs(Journal.recent(in: session.state.path)),
      cisChecks: try await VerifyOperation(session).cisChecks(),
      releaseNotes: await status.release(hosts)?.notes(at: .now()) ?? [],
      findings: findings,
      volumes: try await VolumeSurvey.read(
        in: session,
        lost: Set(lost.map(\.volume.name)),
        without: Set(hosts.filter { $0.fault != nil }.map(\.name))
      )
    )
  }

  private var groups: [ClusterReport.Group] {
    let cluster = session.cluster
    let workers = cluster.hosts(with: .worker).map(\.name)
    guard cluster.manages(.servers) else {
      return [
        ClusterReport.Group(title: "Workers", members: workers, connection: "TCP 443"),
        ClusterReport.Group(title: "Amazon EKS", members: [cluster.name]),
      ]
    }
    let servers = cluster.hosts(with: .controlPlane).map(\.name)
    return [
      ClusterReport.Group(
        title: "Workers",
        members: workers,
        connection: "TCP \(cluster.controlPlane.port)"
      ),
      ClusterReport.Group(title: "API servers", members: servers, connection: "TCP 2379"),
      ClusterReport.Group(title: "etcd", members: cluster.hosts(with: .etcd).map(\.name)),
    ]
  }

  /// Returns the changes that `up` would make, or why it refuses; nil if there are none.
  private func difference() async throws -> String? {
    // An outdated state cannot tell, and a finding says so.
    if case .behind = session.freshness { return nil }
    do {
      try session.requireAdmission(of: .up)
      let plan = try await session.stateReader.plan()
      return plan.isEmpty && !plan.meetsDamage ? nil : PlanText.render(plan, .brief)
    } catch let failure as Failure {
      return failure.description
    } catch let failures as Failures {
      return failures.description
    }
  }

  /// Returns the last ten runs in the journal.
  ///
  /// A successful run that began no stage is omitted if the run before it also succeeded. Otherwise
  /// scheduled runs would crowd out all others.
  static func runs(_ entries: [Journal.Entry]) -> [ClusterReport.Run] {
    let groups: [String: [Journal.Entry]] = Dictionary(grouping: entries, by: \.run)
    let idle: Set<String> = Set([Journal.Event.step, .done, .succeeded].map(\.rawValue))
    var runs: [ClusterReport.Run] = []
    for id in entries.map(\.run).distinct {
      guard let own = groups[id], let first = own.first else { continue }
      var run = ClusterReport.Run(start: text(of: Date(timeIntervalSince1970: first.time)))
      for entry in own { run.add(entry) }
      if case .succeeded? = runs.last?.result, own.allSatisfy({ idle.contains($0.event) }) {
        continue
      }
      runs.append(run)
    }
    return runs.suffix(10).reversed()
  }

  /// `2026-01-31 12:00 UTC`.
  private static func text(of date: Date) -> String {
    String(date.ISO8601Format().prefix(16)).replacing("T", with: " ") + " UTC"
  }
}

extension ClusterReport.Run {
  fileprivate mutating func add(_ entry: Journal.Entry) {
    let subject: String = entry.subject ?? ""
    if let host = entry.host, !hosts.contains(host) { hosts.append(host) }
    switch Journal.Event(rawValue: entry.event) {
    case .ok:
      changes += 1
      if let id = ResourceID(subject), id.kind == Resources.Unit.kind { units.insert(id.name) }
    case .object: objects.append(subject)
    case .removed: removedHosts.append(entry.host ?? "")
    case .upgrade: upgrade = (upgrade?.from ?? subject, entry.detail ?? "")
    case .fail:
      guard case .unknown = result else { return }
      result = .failed("\(entry.host ?? ""): \(subject) \(entry.detail ?? "")")
    case .stage, .done:
      guard case .unknown = result else { return }
      result = .unknown(completedSteps: entry.event == Journal.Event.done.rawValue)
    case .succeeded: result = .succeeded(subject)
    case .failed: result = .failed(subject + (entry.detail.map { ": \($0)" } ?? ""))
    case .reboot, .step, nil: break
    }
  }
}
