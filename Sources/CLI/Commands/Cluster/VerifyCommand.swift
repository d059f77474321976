// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Findings
import Operations
import Values
import Verify

struct VerifyCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Check that the cluster works; exit 1 if a check fails."
  )

  @OptionGroup var arguments: SpecArguments

  @Option(name: .shortAndLong, help: "Print text or json.")
  var output: OutputFormat = .text

  @OptionGroup var detail: VerboseOption

  @Flag(help: "Check the hosts against the CIS Kubernetes Benchmark instead; it starts no pod.")
  var cis: Bool = false

  func run(_ console: Console) async throws {
    await detail.apply(to: console)
    try await arguments.spec.session(console, from: .applied) { session in
      let operation = VerifyOperation(session, timeout: arguments.spec.wait)
      guard !cis else { return try await show(try await operation.cisChecks(), console) }
      try await CheckReport(try await operation.run()).print(console, output)
      let findings = await StatusOperation(session).findings(explaining: "")
      if findings.isBroken {
        await console.say("\n`kubewright status` finds more:" + findings.text)
      }
    }
  }

  private func show(_ checks: [CISCheck], _ console: Console) async throws {
    let hasPassed: Bool = !checks.contains(where: \.needsAttention)
    if output == .json {
      await console.out(try jsonText(checks))
    } else {
      let listed: [CISCheck] = detail.verbose ? checks : checks.filter { $0.verdict != .pass }
      let blocks: [String] = Self.blocks(of: listed)
      if !blocks.isEmpty { await console.out(blocks.joined() + "\n") }
      await console.out(checks.summary + "\n", isGood: hasPassed)
    }
    guard hasPassed else { throw ExitCode(1) }
  }

  /// Returns a block for each check and verdict, with a line for each value that hosts have.
  private static func blocks(of checks: [CISCheck]) -> [String] {
    func key(_ check: CISCheck) -> String { "\(check.id) \(check.verdict)" }
    return checks.map(key).distinct.compactMap { name -> String? in
      let all: [CISCheck] = checks.filter { key($0) == name }
      guard let check = all.first else { return nil }
      let verdict: String = check.verdict == .pass ? "pass" : check.verdict.rawValue.uppercased()
      let advice: [String?] = [
        check.exception.map { "on purpose: \($0)" },
        check.verdict == .fail ? SpecHint.completing("fix: \(check.fix)") : nil,
      ]
      let seen: [String] = all.map { "\(NameList.of($0.hosts)): \($0.seen)" }
      return "\(verdict)  \(check.id)  \(check.description)\n"
        + (seen + advice.compactMap(\.self)).map { "      \($0)\n" }.joined()
    }
  }
}

/// The results of a cluster's checks, as text or JSON.
struct CheckReport {
  private let checks: [Check]

  init(_ checks: [Check]) {
    self.checks = checks
  }

  var hasPassed: Bool { checks.allSatisfy(\.passed) }

  var failures: String { checks.filter { !$0.passed }.map(\.detail).joined(separator: "\n") }

  /// Shows the results.
  /// - Throws: `ChecksFailed` if a check failed.
  func print(_ console: Console, _ format: OutputFormat?) async throws {
    try await show(console, format)
    guard hasPassed else { throw ChecksFailed(description: failures) }
  }

  /// Prints the results; without a format, only failed checks to standard error.
  func show(_ console: Console, _ format: OutputFormat?) async throws {
    let failed = checks.filter { !$0.passed }
    switch format {
    case .json: await console.out(try jsonText(checks))
    case .text:
      let listed: [Check] = await console.isVerbose ? checks : failed
      if !listed.isEmpty {
        await console.out(Self.table(of: listed, columns: Terminal.outputColumns))
      }
      await console.out(summary, isGood: hasPassed)
    case nil:
      if !failed.isEmpty {
        await console.say(Self.table(of: failed, columns: Terminal.errorColumns) + summary)
      }
    }
  }

  /// Returns a row for each check; a long error appears only once.
  static func table(of checks: [Check], columns: Int? = nil) -> String {
    var told: [String: String] = [:]
    let rows = checks.map { check in
      let first = told[check.detail]
      if first == nil, !check.passed, check.detail.count > 80 { told[check.detail] = check.subject }
      let seen = first.map { "the same as for \"\($0)\"" } ?? SpecHint.completing(check.detail)
      return [check.passed ? "ok" : "FAILED", check.area, check.subject, seen]
    }
    return FittedTable.text([["RESULT", "AREA", "CHECK", "SEEN"]] + rows, columns: columns)
  }

  private var summary: String {
    let failed = checks.count { !$0.passed }
    let common: String? = checks.commonNode.flatMap { node, count in
      failed > 1 ? "; \(count == failed ? "all " : "")\(count) involve \(node)" : nil
    }
    return "\(checks.count - failed) checks passed, \(failed) failed\(common ?? "")\n"
  }
}
