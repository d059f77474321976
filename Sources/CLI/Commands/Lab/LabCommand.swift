// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Artifacts
import Catalog
import Engine
import Essentials
import Lab
import Platform
import Spec
import Values

struct LabCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lab",
    abstract: "Run disposable test hosts on this machine.",
    subcommands: [
      LabUpCommand.self, LabDownCommand.self, LabStatusCommand.self, LabExecCommand.self,
      LabRebootCommand.self, LabKillCommand.self, LabCutCommand.self, LabReconnectCommand.self,
      LabSpecCommand.self, LabDrawCommand.self,
    ]
  )
}

struct TopologyOptions: ParsableArguments {
  @Option(
    name: [.customShort("f"), .customLong("file")],
    help: "The lab's topology file.",
    completion: .file()
  )
  var file: String = "topology.yaml"

  /// Reads and validates the topology.
  ///
  /// With `notes`, it also prints warnings and notes, such as those about ignored settings.
  /// - Throws: `ExitCode(2)` after it has printed all errors.
  func read(_ console: Console, notes: Bool = false) async throws -> Topology {
    let (topology, diagnostics) = Topology.read(
      text: try UserFile.text(
        file,
        limit: .topology,
        what: "topology",
        remedy: "write one as in `kubewright lab up --help`, or pass its path with -f"
      ),
      file: file
    )
    for diagnostic in diagnostics where notes || diagnostic.severity == .error {
      await console.say(diagnostic.description)
    }
    guard let topology, !diagnostics.contains(where: { $0.severity == .error }) else {
      throw ExitCode(2)
    }
    return topology
  }

  func lab(_ console: Console, notes: Bool = false) async throws -> LabContext {
    let topology = try await read(console, notes: notes)
    let directory = file.lastIndex(of: "/").map { String(file[..<$0]) } ?? "."
    return LabContext(
      topology: topology,
      directory: "\(directory)/.kubewright/lab/\(topology.name)",
      cache: cacheDirectory(),
      workspace: directory,
      progress: { event in
        switch event {
        case .began(let host, let what):
          await console.log("\(host.map { "\($0): " } ?? "")\(what)")
        case .warning(let host, let text): await console.say("warning: \(host): \(text)")
        case .detail(let text): await console.status(text)
        case .finished(let host, let what, let duration):
          let seconds = duration.components.seconds
          await console.log("  \(host.map { "\($0): " } ?? "")\(what): done in \(seconds) s")
        }
      }
    )
  }
}

struct LabUpCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "up",
    abstract: "Start all hosts of a topology that are not running.",
    discussion: """
      This topology.yaml has three hosts:

        apiVersion: kubewright/v1alpha1
        kind: Topology
        metadata: {name: mine}
        spec:
          management: 172.31.250.0/24
          hosts: [{name: node-1}, {name: node-2}, {name: node-3}]

      `kubewright lab spec > cluster.yaml` then writes the spec of a cluster on them.
      """
  )

  @OptionGroup var topology: TopologyOptions

  @Flag(name: .shortAndLong, help: "Install the Debian packages that the lab needs.")
  var yes = false

  func run(_ console: Console) async throws {
    let lab: LabContext = try await topology.lab(console, notes: true)
    let setup: LabSetup = LabSetup(lab: lab)
    let missing = try await setup.checkPrerequisites()
    if !missing.isEmpty {
      guard yes else {
        throw Failure(
          .preflight,
          "this machine does not have everything that a lab needs",
          why: missing.map(\.description).joined(separator: "\n"),
          remedy: "install the missing packages yourself, or pass --yes"
        )
      }
      try await setup.installPrerequisites()
    }
    for warning in try await setup.prepareMachine() { await console.say("warning: \(warning)") }
    for warning in try await LabImages(lab: lab).make() { await console.say("warning: \(warning)") }
    let hosts = try await LabRunner(lab: lab).up()
    await console.out(
      FittedTable.text(
        [["HOST", "ADDRESS", "LOGIN"]]
          + hosts.map { [$0.name, $0.address.description, "\($0.user), \($0.identityFile)"] },
        columns: Terminal.outputColumns
      )
    )
  }
}

struct LabDownCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "down",
    abstract: "Remove the hosts; only the cached root file systems are kept."
  )

  @OptionGroup var topology: TopologyOptions

  func run(_ console: Console) async throws {
    let lab: LabContext = try await topology.lab(console)
    try await LabRunner(lab: lab).down()
    await console.say("removed the hosts of \(lab.topology.name)")
  }
}

struct LabStatusCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the hosts, whether they run, and which cables are cut."
  )

  @OptionGroup var topology: TopologyOptions

  @Option(name: .shortAndLong, help: "text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    let hosts = try await LabRunner(lab: topology.lab(console)).status()
    let text = try listing(hosts, output, "HOST ADDRESS STATE UP CUT") {
      [
        $0.name, $0.address.description, $0.state.rawValue, $0.uptime.map { "\($0) s" } ?? "-",
        $0.cut.isEmpty ? "-" : $0.cut.joined(separator: ", "),
      ]
    }
    await console.out(text)
  }
}

struct LabExecCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "exec",
    abstract: "Run a command on a host."
  )

  @OptionGroup var topology: TopologyOptions

  @Argument(help: "The host.", completion: Completions.labHosts)
  var host: String

  @Argument(parsing: .captureForPassthrough, help: "The command; by default a shell.")
  var command: [String] = []

  func run(_ console: Console) async throws {
    let words = command.first == "--" ? Array(command.dropFirst()) : command
    let code = try await LabRunner(lab: topology.lab(console)).exec(
      host: host,
      command: words.isEmpty ? ["/bin/bash", "-l"] : words
    )
    if code != 0 { throw ExitCode(code) }
  }
}

struct LabRebootCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "reboot",
    abstract: "Reboot a host cleanly."
  )

  @OptionGroup var topology: TopologyOptions

  @Argument(help: "The host.", completion: Completions.labHosts)
  var host: String

  func run(_ console: Console) async throws {
    try await LabRunner(lab: topology.lab(console)).reboot(host: host)
  }
}

struct LabKillCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "kill",
    abstract: "Cut a host's power; `lab up` starts it again."
  )

  @Flag(help: "Delete the host's disk too; `lab up` then creates a new machine.")
  var loseDisk = false

  @OptionGroup var topology: TopologyOptions

  @Argument(help: "The host.", completion: Completions.labHosts)
  var host: String

  func run(_ console: Console) async throws {
    try await LabRunner(lab: topology.lab(console)).kill(host: host, losesDisk: loseDisk)
  }
}

struct LabSpecCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "spec",
    abstract: "Print a cluster.yaml for the lab's hosts, with their host keys.",
    discussion: """
      All hosts are workers. The first ones also run etcd and the control plane.
      """
  )

  @OptionGroup var topology: TopologyOptions

  @Option(
    name: .customLong("kubernetes"),
    help: "The Kubernetes version; by default the newest that this machine can download or build."
  )
  var version: String?

  @Option(help: "How many hosts run etcd and the control plane.")
  var controlPlanes = 1

  @Flag(help: "Give nodes, pods and services IPv6 addresses.")
  var ipv6 = false

  @Flag(help: "Use dual-stack (IPv4 and IPv6) addresses; with --ipv6, IPv6 comes first.")
  var dualStack = false

  func run(_ console: Console) async throws {
    let lab: LabContext = try await topology.lab(console)
    let version =
      if let version { version } else { try await newestRelease(console).description }
    await console.out(
      try LabClusterSpec(lab: lab).text(
        version: version,
        controlPlanes: controlPlanes,
        isIPv6: ipv6,
        isDualStack: dualStack
      )
    )
  }
}

struct LabDrawCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "draw",
    abstract: "Print an SVG drawing of the hosts, links and addresses."
  )

  @OptionGroup var topology: TopologyOptions

  func run(_ console: Console) async throws {
    await console.out(Drawing(try await topology.read(console, notes: true)).svg)
  }
}

struct LabCutCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "cut",
    abstract: "Cut a network cable, so that both ends lose their carrier."
  )

  @OptionGroup var topology: TopologyOptions

  @Argument(help: "One end of the cable: HOST:INTERFACE.")
  var end: String

  func run(_ console: Console) async throws {
    try await LabCables(lab: topology.lab(console)).cut(end)
  }
}

struct LabReconnectCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "reconnect",
    abstract: "Reconnect a cable that was cut."
  )

  @OptionGroup var topology: TopologyOptions

  @Argument(help: "One end of the cable: HOST:INTERFACE.")
  var end: String

  func run(_ console: Console) async throws {
    try await LabCables(lab: topology.lab(console)).reconnect(end)
  }
}
