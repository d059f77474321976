// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Operations
import Values

struct SignCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "sign",
    abstract: "Sign approved certificate signing requests.",
    discussion: """
      The key of the cluster's CA stays on this machine. With `pki.requestSigner: \
      controller-manager` in the spec, the cluster signs requests by itself.

        kubectl certificate approve ada
        kubewright certs sign ada
      """
  )

  @Argument(help: "Names from `kubectl get csr` (default: all that are approved).")
  var names: [String] = []

  @OptionGroup var spec: SpecOptions

  @Flag(name: .shortAndLong, help: "Sign without asking.")
  var yes = false

  func run(_ console: Console) async throws {
    try await spec.session(console, needsRelease: false) { session in
      let signed = try await SigningOperation(session).run(names) { proposals in
        await console.say(proposals.map(\.text).joined())
        try await console.require("Sign?", yes)
      }
      if signed.isEmpty { await console.say("no approved request is waiting for a certificate") }
    }
  }
}

extension SigningOperation.Proposal {
  fileprivate var text: String {
    let time = seconds < 7200 ? "\(seconds / 60) minutes" : "\(seconds / 3600) hours"
    let rows = [
      ("requested by", requester), ("signer", signer), ("subject", subject),
      ("names", names.joined(separator: ", ")), ("valid for", time),
    ]
    // Escape the name, so that the requester cannot inject output lines.
    return TerminalText.escape(name) + "\n"
      + table(rows.filter { !$0.1.isEmpty }.map { ["  " + $0.0, TerminalText.escape($0.1)] })
  }
}
