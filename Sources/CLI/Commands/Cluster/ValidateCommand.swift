// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import Spec
import Values

struct ValidateCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate",
    abstract: "Check a cluster.yaml and the files that it names; exit 2 with every error.",
    discussion: "It connects to no host, and downloads nothing."
  )

  @OptionGroup var arguments: SpecArguments

  @Flag(
    help:
      "Only warn about missing or encrypted secrets and missing binaries, as in a pull request."
  )
  var allowMissing = false

  @Flag(name: .customLong("print"), help: "Print the spec, merged with its bases and its hosts.")
  var printsSpec: Bool = false

  func run(_ console: Console) async throws {
    let spec = arguments.spec
    let loaded: SpecSource.Loaded =
      try await spec.load(console, showsWarnings: true, allowsMissing: allowMissing)
    if printsSpec { await console.out(document: loaded.text) }
    var cluster: ClusterSpec = loaded.spec
    for index in cluster.hosts.indices where spec.identityFile != nil {
      cluster.hosts[index].ssh?.identityFile = spec.identityFile
    }
    let files = try await SpecFileProblems(of: cluster, allowsMissing: allowMissing)
    for warning in files.warnings + (await SecretsInGit.warnings(for: cluster)) {
      await console.say("warning: \(warning)")
    }
    guard files.faults.isEmpty else { throw Failures(files.faults) }
    let version = cluster.kubernetes.version
    let hosts = cluster.hosts.isEmpty ? "hosts not checked" : counted(cluster.hosts.count, "host")
    await console.say(
      "\(spec.path): \(cluster.name), "
        + (version == .unspecified ? "" : "Kubernetes \(version), ")
        + "\(hosts): no errors"
    )
  }
}

struct SchemaCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "schema",
    abstract: "Print the JSON Schema of cluster.yaml, for editors that complete and check it."
  )

  @Flag(help: "Print the reference of cluster.yaml as Markdown instead.")
  var markdown = false

  func run(_ console: Console) async throws {
    await console.out(markdown ? SpecReference.markdown() : SpecSchema.jsonSchema())
  }
}
