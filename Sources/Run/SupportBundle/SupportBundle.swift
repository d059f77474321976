// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Essentials
import Facts
import Findings
package import Operations
import Planner
import Platform
import Spec
import Transport
import Values
import Verify
import YAML

/// Collects the data for diagnosing a cluster into one file without secrets.
///
/// A part that cannot be collected is reported, and the other parts are still collected.
package struct SupportBundle: Sendable {
  private let session: ClusterSession
  private let name: String
  private let files: BundleDirectory
  private let unreadable: [String]

  package init(_ session: ClusterSession) throws {
    let secrets = ClusterSecrets(of: session.cluster, state: session.state, decrypts: true)
    self.session = session
    name = "\(session.cluster.name)-support-\(Timestamp.now().basic)"
    files = try BundleDirectory(name: name, redactor: Redactor(secrets.values))
    unreadable = secrets.unreadable
  }

  /// A file name with the cluster's name and the time.
  package var fileName: String { name + ".tar.gz" }

  /// Writes the file, and returns the missing parts with the reasons.
  ///
  /// `binary` is the version of Kubewright. The checks (`verifies`) start test pods; nothing else
  /// changes the cluster.
  /// - Throws: `Failure` if the file cannot be written.
  package func write(to path: String, binary: String, logs: LogRange, verifies: Bool)
    async throws -> [String]
  {
    var gaps = unreadable.map { "\($0) cannot be read, so its secret is redacted only by pattern" }
    // Collect the logs first, before the checks add entries to them.
    gaps += try await hosts(logs)
    for (file, text) in parts(verifies: verifies) {
      await session.events(.phase("collect \(file)"))
      gaps += try await collect(file, text)
    }
    let summary =
      ["Support bundle of \(session.cluster.name), \(Timestamp.now()), by Kubewright \(binary)"]
      + ["", gaps.isEmpty ? "Everything was collected." : "Missing:"] + gaps
    try files.add(summary.joined(separator: "\n") + "\n", as: "README.txt")
    try await files.pack(to: path)
    return gaps
  }

  private typealias Part = @Sendable () async throws -> String

  private func parts(verifies: Bool) -> [(String, Part)] {
    var parts: [(String, Part)] = [
      ("cluster.yaml", { try Self.document(session.specText ?? "") }),
      ("state.json", { try BundleDirectory.json(Redactor.withoutFreeText(session.state.read())) }),
      ("journal.json", { try BundleDirectory.json(Journal.recent(in: session.state.path)) }),
      ("status.json", { try BundleDirectory.json(await StatusOperation(session).run().hosts) }),
      ("findings.txt", { try await StatusOperation(session).run().findings.text }),
      ("plan.txt", { Redactor.text(of: try await session.stateReader.plan()) }),
    ]
    if session.cluster.manages(.keys) {
      let list: Part = { try BundleDirectory.json(await CertificatesOperation(session).run()) }
      parts.append(("certificates.json", list))
    }
    for overview in APIOverview.allCases {
      parts.append(("api/\(overview.rawValue).json", { try await read(overview) }))
    }
    if verifies {
      parts.append(
        ("checks.json", { try BundleDirectory.json(await VerifyOperation(session).run()) })
      )
    }
    return parts
  }

  /// Adds a file, or returns the reason why it could not be collected.
  private func collect(_ file: String, _ part: @escaping Part) async throws -> [String] {
    let limit = session.minimumTimeout.limit(.seconds(600))
    let text: String?
    do {
      text = try await withDeadline(limit, part)
    } catch {
      try Task.checkCancellation()
      return ["\(file): \(error)"]
    }
    guard let text else { return ["\(file): timeout; raise it with --timeout"] }
    try files.add(text, as: file)
    return []
  }

  private func hosts(_ logs: LogRange) async throws -> [String] {
    await session.events(.phase("collect logs"))
    let outcomes = try await session.fleet.each { member in
      let directory = "hosts/\(member.spec.name)"
      let units = session.cluster.services(on: member.spec).map(\.unit)
      let host = HostDiagnosticsScript(units: units, range: logs)
      let output = try await member.output(of: host.script, within: .seconds(600))
      for (name, text) in host.parse(output) { try files.add(text, as: "\(directory)/\(name)") }
      let gaps = try await collect("\(directory)/facts.json") {
        try BundleDirectory.json(await member.access.probe().facts)
      }
      await session.events(.hostDone(phase: "collect logs", host: member.spec.name))
      return gaps
    }
    let recorded = (try? session.state.facts()) ?? [:]
    var gaps: [String] = []
    for host in session.cluster.hosts.map(\.name) {
      switch outcomes[host] {
      case .success(let more): gaps += more
      case .failure(let failure):
        gaps.append("hosts/\(failure)")
        guard let facts = recorded[host] else { continue }
        try files.add(BundleDirectory.json(facts), as: "hosts/\(host)/recorded-facts.json")
      case nil: continue
      }
    }
    return gaps
  }

  private func read(_ overview: APIOverview) async throws -> String {
    let clients = try await session.stateReader.recordedControlPlane().clients
    let summaries: [JSONValue] = try await clients.withAnyAPI {
      try await $0.list(overview.path, limit: overview.limit, overview.summary)
    }
    return JSONValue.array(summaries).json
  }

  /// Returns the spec without its comments, and without the user's files and commands.
  private static func document(_ text: String) throws -> String {
    let root = try YAMLReader.document(text, file: "cluster.yaml")
    return Redactor.withoutFreeText(root?.value ?? .null).yaml
  }
}
