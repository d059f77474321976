// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The copies in a repository as a user names them: `REPOSITORY`, or `REPOSITORY@TIME`.
package struct OffsiteSource: Sendable, Equatable, CustomStringConvertible {
  package let repository: Repository
  /// Later copies do not count.
  package var limit: Timestamp?

  /// Returns nil for the name of a file.
  /// - Throws: `Failure` (`invalidInput`).
  package init?(_ text: String) throws {
    let timed: (Substring, Substring, Substring)? =
      text.wholeMatch(of: #/(.+)@([0-9]{4}-[^/]*|[^/:@]*)/#)?.output
    do {
      guard let found = try Repository(timed.map { String($0.1) } ?? text) else { return nil }
      repository = found
    } catch {
      throw Failure(.invalidInput, "cannot use this repository", remedy: "\(error.message)")
    }
    guard let time = timed?.2 else { return }
    guard let parsed = Timestamp(rfc3339: String(time)) else {
      throw Failure(
        .invalidInput,
        "'\(TerminalText.escape(String(time)))' is not a time",
        remedy: "write it as \(repository)@\(Timestamp.now())"
      )
    }
    limit = parsed
  }

  package var description: String { "\(repository)" + (limit.map { "@\($0)" } ?? "") }

  func includes(_ time: Timestamp) -> Bool { time <= limit ?? time }
}
