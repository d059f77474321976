// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Spec

struct ExplainCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "explain",
    abstract: "Describe a key of the spec, or show why something is on a host.",
    discussion: """
      For a key, it shows the type, the default, the meaning and what a change does.

        kubewright explain spec.etcd.snapshots

      For something on a host, it shows the purpose, the Kubernetes versions that have it, and the \
      key of the spec that sets it.

        kubewright explain node-1 /etc/kubernetes/audit-policy.yaml
        kubewright explain node-1 audit-log-maxage
        kubewright explain node-1 conntrack.maxPerCore
      """
  )

  @OptionGroup var spec: SpecOptions
  @OptionGroup var facts: FactsOption

  @Argument(
    help: ArgumentHelp("A key of the spec, or a host's name.", valueName: "key|host"),
    completion: Completions.hostsAndKeys
  )
  var name: String

  @Argument(
    parsing: .allUnrecognized,
    help: ArgumentHelp(
      "A path, a line of a plan, a flag (with its component before it, if several have it), or a "
        + "field.",
      valueName: "path|flag"
    )
  )
  var subject: [String] = []

  func validate() throws {
    if subject.isEmpty { _ = try SpecKey.file.key(at: name) }
  }

  func run(_ console: Console) async throws {
    if subject.isEmpty {
      return await console.out(try SpecKey.file.key(at: name).text(columns: Terminal.outputColumns))
    }
    try await spec.session(console, addresses: facts.addresses) { session in
      let lines = try await ExplainOperation(session).run(
        subject.joined(separator: " "),
        on: name,
        facts: facts.read()
      )
      let wrapped: [String] = lines.flatMap(LineWrapper.lines).map {
        LineWrapper.hanging($0, columns: Terminal.outputColumns)
      }
      await console.out(wrapped.joined(separator: "\n"))
    }
  }
}
