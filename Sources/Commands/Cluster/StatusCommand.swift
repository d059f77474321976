// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterAPI
import Engine
import Operations
import Spec
import Values
import Verify

struct StatusCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the services and the node of each host; exit 1 if any is not healthy.",
    discussion: """
      It also says when certificates are due for renewal, and exits 1 if they are long overdue. A \
      timer that runs it can tell you when the cluster needs you.
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: "Print text or json.")
  var output: OutputFormat = .text

  @Flag(help: "Show the containers on each node instead, like crictl ps on a host.")
  var containers = false

  @Flag(name: .shortAndLong, help: "Show it again every five seconds, until you press Ctrl-C.")
  var watch = false

  func validate() throws {
    if watch, containers { throw ValidationError("--watch cannot be combined with --containers") }
  }

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, needsRelease: false) { session in
      let operation = StatusOperation(session)
      if containers {
        let containers = try await operation.containers()
        return await console.out(
          output == .json
            ? try jsonText(containers) : table(NodeContainers.rows(containers))
        )
      }
      while true {
        let hosts = try await operation.run()
        let heading = "HOST ADDRESS ROLES NODE VERSION RUNTIME UNITS"
        let text = try listing(hosts, output, heading, row: Self.row)
        await console.out(text, replacing: watch)
        try await console.requireOutput()
        if let note = operation.missingState(hosts) { await console.say(note) }
        let certificates = try await certificates(session)
        let own = [CertificateStatus](ofHybridNodes: session.cluster)
        let renewal = "Save new ones there, and run `kubewright up`."
        for problem in certificates.problems + own.problems(renewal: renewal) {
          await console.say(problem)
        }
        guard watch else {
          guard hosts.allSatisfy(\.isHealthy), !(certificates + own).contains(where: \.isLate)
          else {
            throw ExitCode(1)
          }
          return
        }
        try await Task.sleep(for: .seconds(5))
      }
    }
  }

  /// The cluster's certificates; none on EKS, or if `up` has yet to make some.
  private func certificates(_ session: ClusterSession) async throws -> [CertificateStatus] {
    guard session.state.hasAuthorities, session.cluster.manages(.keys) else { return [] }
    do { return try await CertificatesOperation(session).run() } catch is Failure { return [] }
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
      host.name, host.address, host.roles.joined(separator: ","),
      host.node.map { $0.ready ? "Ready" : "NotReady" } ?? "-", host.node?.kubeletVersion ?? "-",
      host.node?.runtime ?? "-", units,
    ]
  }
}
