// SPDX-License-Identifier: Apache-2.0

package import Values

/// A spec that was applied once, and then replaced by another.
package struct ReplacedSpec: Sendable, Equatable, Codable {
  /// The digest of the spec's text, without comments on their own lines, blank lines and line ends.
  private let text: Digest
  /// The digest of the spec's host names.
  private let hosts: Digest
  /// When it was replaced.
  private let time: String

  package init(_ text: String, hosts: [String], at time: Timestamp = .now()) {
    let lines = text.split(whereSeparator: \.isNewline).filter { line in
      line.first { !$0.isWhitespace }.map { $0 != "#" } ?? false
    }
    self.text = Digest(of: lines.joined(separator: "\n"))
    self.hosts = Digest(of: hosts.sorted().joined(separator: " "))
    self.time = time.description
  }

  /// Returns `history` after `successor` has replaced this spec.
  package func added(to history: [Self], by successor: Self) -> [Self] {
    Array((history + [self]).filter { $0.text != successor.text }.suffix(100))
  }

  /// Returns a warning if this spec, for which `plan` was made, is older than the one applied last.
  ///
  /// An old spec that was edited since can be recognized only by its set of hosts. That test is
  /// skipped with `isCurrent`, which means that all other settings match the spec that was applied
  /// last.
  package func warning(of plan: ClusterPlan, in history: [Self], isCurrent: Bool = false) -> String?
  {
    guard !plan.isEmpty else { return nil }
    if let same = history.last(where: { $0.text == text }) {
      return "this spec is older than the one that was applied last: it was replaced at "
        + "\(same.time), and this plan undoes the edits since then"
    }
    guard !isCurrent, !plan.leaving.isEmpty, let alike = history.last(where: { $0.hosts == hosts })
    else {
      return nil
    }
    return "this spec may be older than the one that was applied last: it has the hosts that the "
      + "cluster had until \(alike.time)"
  }
}
