// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import PKI
import Planner
import Spec
import Values

struct CertsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "certs",
    abstract: "Show, renew and sign certificates, and replace certificate authorities.",
    subcommands: [
      CertsListCommand.self, RenewCommand.self, SignCommand.self, RotateAuthorityCommand.self,
    ]
  )
}

private struct CertsListCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "List all certificates with the days until they expire.",
    discussion: "`kubewright up` renews each certificate when a third of its lifetime is left."
  )

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: "Print text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, needsRelease: false, from: .applied) { session in
      let certificates = try await CertificatesOperation(session).run()
      await console.out(
        try listing(certificates, output, "CERTIFICATE CA DAYS-LEFT RENEWED-IN") {
          [$0.name, $0.signedBy, "\($0.daysLeft)", $0.renewal]
        }
      )
    }
  }
}

extension CertificateStatus {
  /// When `up` renews the certificate, for the table.
  fileprivate var renewal: String {
    daysToRenewal.map { $0 > 0 ? "\($0) days" : "next up" } ?? "-"
  }
}

private struct RenewCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "renew",
    abstract: "Renew certificates now, keeping their keys.",
    discussion: """
      Services that do not read the new certificates by themselves restart, host by host. \
      `kubewright up` does all this in time. With --due, it renews only what is due, never \
      prompts, and does not apply spec changes, so that a timer can run it.
      """
  )

  static let runName: String? = "certs renew"

  @Argument(help: "Names from `kubewright certs list` (default: all but the CAs).")
  var names: [String] = []

  @OptionGroup var spec: SpecOptions

  @Flag(
    help:
      "Renew certificates with less than a third of their lifetime left, and change nothing else."
  )
  var due = false

  @OptionGroup var options: RotationOptions

  var dryRun: Bool { options.dryRun }

  func validate() throws {
    guard !due || names.isEmpty else {
      throw ValidationError("--due cannot be combined with names")
    }
  }

  private func renewDue(_ console: Console) async throws {
    await options.detail.apply(to: console)
    try await spec.agreedSession(console, locking: options.lock) { session in
      guard !dryRun else {
        try session.requireAdmission(of: .renew)
        return await console.show(
          plan: PlanText.lines(try await session.stateReader.plan(for: .renew), .brief),
          isResult: true
        )
      }
      let outcome = try await session.withAppliedSpec(.renew) { session in
        try await ApplyOperation(
          session.tolerating(options.tolerated.names),
          for: .renew,
          timeout: spec.healthLimit,
          verifies: false,
          approval: Approval(allowsLosses: !options.losses.noDestroy) {
            // A timer's log needs no diffs of certificates.
            await console.show(plan: PlanText.lines($0, .brief))
            return true
          }
        ).run()
      }
      guard case .unchanged(_, _, let leftOut) = outcome, leftOut.summary == nil else {
        return try await outcome.report(.text, console)
      }
      await console.out("No certificate of \(session.cluster.name) is due.")
    }
  }

  func run(_ console: Console) async throws {
    guard !due else { return try await renewDue(console) }
    try await spec.session(console, locking: options.lock) { session in
      let what = names.isEmpty ? "all certificates" : names.joined(separator: ", ")
      let renewal: Rotation = try await CertificatesOperation(session).renewal(of: names)
      try await options.run(renewal, session, spec, console) { _ in "renewed \(what)" }
    }
  }
}

private struct RotateAuthorityCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-ca",
    abstract: "Replace a certificate authority while the cluster keeps running.",
    discussion: """
      First, all components trust both CAs. Then the new one signs certificates with new keys. \
      Finally, the old one is removed. Services restart meanwhile, host by host. For the cluster's CA, all \
      workloads restart too, because their pods must trust it, and everybody needs a new \
      kubeconfig afterwards. \
      CAs that have expired are all replaced at once. If the command is interrupted, run it again.
      """
  )

  static let runName: String? = "certs rotate-ca"

  @Argument(help: "The CA to replace: cluster, etcd or front-proxy.")
  var name: AuthorityName

  @OptionGroup var spec: SpecOptions

  @OptionGroup var options: RotationOptions

  var dryRun: Bool { options.dryRun }

  func run(_ console: Console) async throws {
    try await spec.session(console, locking: options.lock) { session in
      try await options.run(.authority(name), session, spec, console) { _ in
        "the \(name.rawValue) CA is new"
      }
    }
  }
}

extension AuthorityName: ExpressibleByArgument {}
