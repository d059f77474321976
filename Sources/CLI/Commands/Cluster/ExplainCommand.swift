// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations

struct ExplainCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "explain",
    abstract: "Show why something is on a host.",
    discussion: """
      Shows its purpose, the Kubernetes versions that have it, and the key of the spec that sets it.

        kubewright explain node-1 /etc/kubernetes/audit-policy.yaml
        kubewright explain node-1 audit-log-maxage
        kubewright explain node-1 conntrack.maxPerCore
      """
  )

  @OptionGroup var spec: SpecOptions
  @OptionGroup var facts: FactsOption

  @Argument(help: "The host's name in the spec.")
  var host: String

  @Argument(
    parsing: .allUnrecognized,
    help: ArgumentHelp(
      "A path, a line of a plan, a flag (with its program before it, if several have it), or a "
        + "field.",
      valueName: "path|flag"
    )
  )
  var subject: [String]

  func run(_ console: Console) async throws {
    try await spec.session(console, addresses: facts.addresses) { session in
      let lines = try await ExplainOperation(session).run(
        subject.joined(separator: " "),
        on: host,
        facts: facts.read()
      )
      await console.out(plan: lines.joined(separator: "\n"))
    }
  }
}
