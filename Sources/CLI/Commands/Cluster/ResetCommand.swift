// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Essentials
import Operations
import Planner
import Spec

struct ResetCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "reset",
    abstract: "Remove the cluster and its data from the hosts.",
    discussion: """
      Removes everything that Kubewright put on the hosts, but not the data in local and hostPath \
      volumes. The state directory with the keys stays, so that up can create the same cluster \
      again; --forget removes it too, and the context that kubeconfig --merge added. With --host \
      the cluster continues without that host: its member leaves etcd, and its node is deleted.
      """
  )

  static let runName: String? = "reset"

  @OptionGroup var arguments: SpecArguments

  @Option(
    help: ArgumentHelp("Reset only this host (repeat for more).", valueName: "name"),
    completion: Completions.hosts
  )
  var host: [String] = []

  @Flag(name: .shortAndLong, help: "Remove without asking.")
  var yes = false

  @Flag(
    help: "Remove the state directory too: its keys, certificates and records cannot be restored."
  )
  var forget = false

  @Flag(help: "Only show what would be removed.")
  var dryRun: Bool = false

  @OptionGroup var lock: LockOption

  @OptionGroup var tolerated: TolerateOption

  func validate() throws {
    guard !forget || host.isEmpty else {
      throw ValidationError("--forget cannot be combined with --host")
    }
  }

  func run(_ console: Console) async throws {
    try await arguments.spec.session(
      console,
      locking: lock,
      needsRelease: false,
      addresses: .available,
      diagnoses: false
    ) { session in
      try await session.exclusively(.reset) { session in
        if forget, !dryRun, session.state.exists {
          try await console.require(
            "Delete \(session.state.path) too, with the keys of the cluster \(session.cluster.name)?",
            yes
          )
        }
        let tolerant = session.tolerating(tolerated.names)
        let operation = ResetOperation(tolerant, hosts: host, losesKeys: forget) {
          try await agrees(to: $0, in: session.cluster, console)
        }
        guard let hosts = try await operation.run() else {
          guard dryRun else { throw Declined() }
          return await console.say("this was a dry run: nothing was changed")
        }
        let name = session.cluster.name
        let kubeconfig = forget ? session.state.savedKubeconfig : nil
        let environment = ProcessInfo.processInfo.environment
        let file = KubeconfigFile(environment: environment, state: session.state.path)
        if forget, session.state.exists { try session.state.remove() }
        await console.out(
          message: hosts.isEmpty
            ? "Nothing to remove: \(name) is not on these hosts."
            : "Removed \(name) from \(hosts.joined(separator: ", "))."
        )
        if let kubeconfig, let context = try file.remove(kubeconfig, as: name) {
          await console.say("\(file.path): removed the context \(context)")
        }
      }
    }
  }

  private func agrees(
    to proposal: ClusterPlan,
    in cluster: ClusterSpec,
    _ console: Console
  ) async throws -> Bool {
    guard !proposal.isEmpty else {
      if dryRun { await console.out("Nothing to remove: \(cluster.name) is not on these hosts.") }
      return !dryRun
    }
    for warning in proposal.warnings where !host.isEmpty || !cluster.manages(.allNodes) {
      await console.say("warning: \(warning)")
    }
    for host in proposal.leaving {
      await console.say("\(host.host): " + host.removals.joined(separator: "\n  "))
    }
    for line in PlanText.ending(proposal) { await console.say(line.text) }
    guard !dryRun, !yes else { return !dryRun }
    let names = proposal.leaving.map(\.host)
    let hosts = cluster.hosts.filter { names.contains($0.name) }.map { host in
      "\(host.name) (\(host.ssh?.address ?? "this host"))"
    }
    let what = host.isEmpty ? "Remove the whole cluster" : "Remove hosts of the cluster"
    return try await console.confirm(
      "\(what) \(cluster.name): \(hosts.joined(separator: ", "))? Its data there will be lost.",
      flag: "--yes"
    )
  }
}
