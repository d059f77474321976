// SPDX-License-Identifier: Apache-2.0

import Resources

/// The changes on hosts as lines of text, with identical changes listed once.
struct HostLines {
  /// A change that one or more hosts have.
  private struct Entry {
    var change: Change
    /// The content diff, if it is shown.
    var diff: UnifiedDiff?
    var hosts: [String]
    var isDifferent = false
  }

  private let detail: PlanDetail
  private let reasons: Bool
  /// The entries, grouped by action and resource, in order of appearance.
  private var entries: [Entry] = []
  private var indices: [String: Int] = [:]

  init(_ hosts: [HostPlan], _ detail: PlanDetail, reasons: Bool = false) {
    self.detail = detail
    self.reasons = reasons
    for host in hosts {
      for change in host.changes { add(change, on: host.host) }
    }
  }

  private mutating func add(_ change: Change, on host: String) {
    var change = change
    if detail != .everything, let summary = change.releaseSummary { change.summary = summary }
    let diff = detail.shows(change.action) ? change.contents?.comparison : nil
    let key = "\(change.action.rawValue) \(change.id) \(diff?.text ?? "")"
    guard let index = indices[key] else {
      indices[key] = entries.count
      entries.append(Entry(change: change, diff: diff, hosts: [host]))
      return
    }
    entries[index].hosts.append(host)
    if entries[index].change.summary != change.summary { entries[index].isDifferent = true }
  }

  /// The lines, with changes that affect the same hosts grouped below the host names.
  var lines: [PlanLine] {
    var groups: [(hosts: [String], entries: [Entry])] = []
    var indices: [[String]: Int] = [:]
    for entry in entries {
      if let index = indices[entry.hosts] {
        groups[index].entries.append(entry)
      } else {
        indices[entry.hosts] = groups.count
        groups.append((entry.hosts, [entry]))
      }
    }
    return groups.flatMap { group -> [PlanLine] in
      [.prose(Self.names(group.hosts))] + group.entries.flatMap(lines(of:))
    }
  }

  private func lines(of entry: Entry) -> [PlanLine] {
    let change = entry.change
    let summary = entry.isDifferent ? "different on each host" : change.summary
    return PlanText.change(
      change.action,
      "\(change.id)  \(summary)",
      reason: reasons ? change.reason : nil,
      diff: entry.diff
    )
  }

  /// `a, b, c`, or `a, b, c and 97 more` for many hosts.
  static func names(_ hosts: [String]) -> String {
    hosts.count <= 10
      ? hosts.joined(separator: ", ")
      : hosts.prefix(3).joined(separator: ", ") + " and \(hosts.count - 3) more"
  }
}
