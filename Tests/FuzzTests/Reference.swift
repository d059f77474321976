// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing
import Values

/// Reads inputs with the independent parsers in references.py.
enum Reference {
  enum Verdict: Equatable {
    /// The input's content, in the notation of `list` and `table`, with texts in hexadecimal.
    case accepted(String)
    case refused
    /// The input has a feature that the two parsers are not meant to share.
    case undecided

    /// Requires that both parsers refuse the input, or find the same content.
    func demandSame(as content: String?) throws {
      switch self {
      case .accepted(let expected):
        try demand(content != nil, "what the reference accepts is accepted")
        try demand(content == expected, "the content is the reference's")
      case .refused: try demand(content == nil, "what the reference refuses is refused")
      case .undecided: return
      }
    }
  }

  static func verdicts(_ format: String, _ inputs: [[UInt8]]) async throws -> [Verdict] {
    let script = String(decoding: PackageResources.references_py, as: UTF8.self)
    let result = try await Command.run(
      ["python3", "-X", "utf8", "-c", script, format],
      input: inputs.map { Hex.encode($0) + "\n" }.joined()
    )
    let lines = result.output.utf8.split(separator: 0x0a).map {
      String(decoding: $0, as: UTF8.self)
    }
    try #require(result.exitCode == 0 && lines.count == inputs.count, "\(result.error)")
    return lines.map { $0 == "refused" ? .refused : $0 == "undecided" ? .undecided : .accepted($0) }
  }

  static func list(_ items: [String]) -> String { "[\(items.joined(separator: ","))]" }

  static func table(_ members: [String: String]) -> String {
    "{\(members.map { "\($0.key.hex):\($0.value)" }.sorted().joined(separator: ","))}"
  }
}
