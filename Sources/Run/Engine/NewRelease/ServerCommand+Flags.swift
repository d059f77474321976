// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Components
import Platform
package import Values

/// Queries a binary's version and flags on the operator's machine, without starting its server.
extension ServerCommand {
  /// Returns the release that the binary reports; nil if it does not run on this machine.
  package func release() async throws -> KubernetesVersion? {
    do {
      return try await run(["--version"]).output.split(whereSeparator: \.isWhitespace)
        .compactMap { KubernetesVersion.reported(String($0)) }.first
    } catch is Failure {
      return nil
    }
  }

  /// Returns all flags and fields that the binary rejects.
  /// - Throws: `Failure` if it does not run, or does not end.
  package func refusals() async throws -> [RejectedSetting] {
    try await refusedFlags() + refusedFields()
  }

  /// The names of its flags, without dashes.
  var flags: [String] { arguments.map { String($0.dropFirst(2).prefix { $0 != "=" }) } }

  /// Returns the rejected flags; `--help` makes the binary parse its flags and exit.
  private func refusedFlags() async throws -> [RejectedSetting] {
    var refusals: [RejectedSetting] = []
    var rest = self
    while true {
      let answer = try await run(rest.arguments + ["--help"])
      guard let error = answer.error else { return refusals }
      let unknown = answer.names(after: "unknown flag: --").first
      if let unknown {
        refusals.append(.flag(unknown, successor: try await successor(ofFlag: unknown)))
      } else {
        refusals.append(.other(error))
      }
      // The binary stops at the first rejected flag, so retry without that flag.
      let refused = unknown ?? answer.names(after: " for --").first
      guard let index = refused.flatMap(rest.flags.firstIndex) else { return refusals }
      rest.arguments.remove(at: index)
    }
  }

  /// Returns the likely replacement for a removed flag.
  private func successor(ofFlag flag: String) async throws -> String? {
    let shown = try await run(["--help"]).output.split(separator: "\n").compactMap { line in
      let word = line.split(separator: " ").first ?? ""
      return word.hasPrefix("--") ? String(word.dropFirst(2)) : nil
    }
    return NearestSpelling.of(renamed: flag, among: Set(shown).subtracting(flags))
  }

  /// The output of a binary.
  struct Response {
    var output: String
    /// The first lines of standard error, without the quotes that differ between releases.
    var log: [String]
    var exitCode: Int32

    /// The line that says why the binary failed; nil if it did not.
    var error: String? {
      guard exitCode != 0 else { return nil }
      // Matches `Error:`, or a klog severity letter.
      let line = log.last { $0.hasPrefix("Error") || $0.hasLevel("E") || $0.hasLevel("F") }
      guard let line = line ?? log.last else { return "it exited with code \(exitCode)" }
      // Strip the log header with its timestamp.
      return (line.firstRange(of: " err=") ?? line.firstRange(of: "] ")).map {
        String(line[$0.upperBound...])
      } ?? line
    }

    /// Returns the name of a flag or field after each `text` in the log.
    func names(after text: String) -> [String] {
      log.flatMap { line in
        line.ranges(of: text).map { range in
          String(line[range.upperBound...].prefix { !$0.isWhitespace && $0 != "," })
        }
      }
    }
  }

  /// - Throws: `Failure` if the binary does not run, or does not end in a minute.
  func run(_ arguments: [String], input: String = "") async throws -> Response {
    let answer = try await withDeadline(.seconds(60)) {
      var log: [String] = []
      let outcome = try await LocalCommand([file] + arguments).outcome(input: input) { line in
        if log.count < 2000 { log.append(line.filter { $0 != "\"" && $0 != "\\" }) }
        return true
      }
      return Response(output: outcome.output, log: log, exitCode: outcome.exitCode)
    }
    guard let answer else {
      throw Failure(
        .preflight,
        "\(component.rawValue) did not exit after it had read its settings",
        remedy: "run the same command again; if that does not help, install a newer Kubewright"
      )
    }
    return answer
  }
}

extension String {
  /// Whether this is a line such as `E1225 11:38:06.693855 3875 run.go:72] …`.
  fileprivate func hasLevel(_ letter: Character) -> Bool {
    first == letter && dropFirst().first?.isNumber == true
  }
}
