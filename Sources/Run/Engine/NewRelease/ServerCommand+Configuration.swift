// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Components

/// Validates configuration files with the kubelet and kube-proxy binaries.
///
/// Both only log an unknown field, and would run without that setting.
extension ServerCommand {
  /// The names of all fields, including nested fields.
  var fields: [String] {
    (configuration ?? "").split(separator: "\n").compactMap { line in
      let word = line.split(separator: " ").first { $0 != "-" } ?? ""
      return word.hasSuffix(":") ? String(word.dropLast()) : nil
    }
  }

  /// The `apiVersion` and `kind` lines, which form an empty configuration.
  private var header: String {
    (configuration ?? "").split(separator: "\n")
      .filter { $0.hasPrefix("apiVersion:") || $0.hasPrefix("kind:") }.map { "\($0)\n" }.joined()
  }

  /// Returns whether the binary reports unknown fields, by giving it an invented one.
  ///
  /// If it does not, the absence of errors does not prove that it knows every field.
  package func namesUnknownFields() async throws -> Bool {
    try await read(header + "kubewright: 1\n").unknown.contains("kubewright")
  }

  func refusedFields() async throws -> [RejectedSetting] {
    guard let configuration else { return [] }
    let found = try await read(configuration)
    // Errors that also occur with an empty configuration come from this machine or from how the
    // binary is stopped.
    let empty = try await read(header)
    let refusals: [RejectedSetting] =
      found.unknown.filter { !empty.unknown.contains($0) }.map(RejectedSetting.field)
    let errors = found.errors.filter { !empty.errors.contains($0) || $0.contains("no kind ") }
    return errors.isEmpty ? refusals : refusals + [.other(errors.joined(separator: ", "))]
  }

  /// A path that nobody can read or create.
  private static let nowhere = "/dev/null/kubewright"

  /// Runs the binary so that it only parses and validates a configuration.
  private func read(_ text: String) async throws -> (unknown: [String], errors: [String]) {
    let answer: Response
    if component == .kubelet {
      // The kubelet has no flag to exit after validation, so an invalid `healthzPort` makes it
      // fail. The unusable paths are a second guard against starting a real kubelet.
      answer = try await run(
        ["--config=/dev/stdin"]
          + ["cert-dir", "root-dir", "kubeconfig"].map { "--\($0)=\(Self.nowhere)" },
        input: text + "healthzPort: -1\n"
      )
    } else {
      answer = try await run(["--config=/dev/stdin", "--write-config-to=/dev/null"], input: text)
    }
    // Multiple errors are formatted as `[one, another]`.
    let errors = (answer.error ?? "").replacing("error: ", with: "").replacing(" path=", with: ", ")
      .filter { $0 != "[" && $0 != "]" }.split(separator: ", ").map(String.init)
    // Up to 1.22 at least, the binaries name only the first unknown field, without its parent path.
    return (answer.names(after: "unknown field ") + answer.names(after: "unknown field: "), errors)
  }
}
