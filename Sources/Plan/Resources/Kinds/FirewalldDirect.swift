// SPDX-License-Identifier: Apache-2.0

package import Values

/// firewalld direct rules, both runtime and permanent, identified by a marker in their comments.
package struct FirewalldDirect: Sendable, Equatable {
  package var mark: String
  /// The rules with their marks, as firewalld lists them: `ipv4 filter INPUT 0 -p tcp …`.
  package var rules: [String]
  package var reason: String

  package init(mark: String, rules: [String], reason: String) {
    self.mark = mark
    self.rules = rules
    self.reason = reason
  }
}

extension FirewalldDirect: HostResource {
  package static let kind = "firewalld-direct"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: mark) }
  package var prior: PriorState { .path(Self.file) }
  package var fingerprint: Digest { Digest(of: rules.joined(separator: "\n")) }

  /// The file in which firewalld stores all direct rules.
  ///
  /// After the last rule is removed, firewalld leaves behind an empty file and a backup.
  private static let file = "/etc/firewalld/direct.xml"

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add(
      [label, mark, rules.joined(separator: "\n")],
      to: "direct_held",
      definedBy: Self.observing
    )
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let counts = (observed["value"] ?? "").split(separator: " ").compactMap { Int($0) }
    if context.entry == nil {
      return change(.create, "\(rules.count.counting("rule")), now and after a reload")
    }
    guard counts.count == 2 else { return change(.update, rules.count.counting("rule")) }
    var differences = Differences()
    if counts[0] > 0 { differences.add("\(counts[0]) missing") }
    if counts[1] > 0 { differences.add("\(counts[1]) no longer wanted") }
    return differences.isEmpty ? nil : change(.update, differences.summary)
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "direct_rules \(Shell.command([mark] + rules)) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    let isNew = (entry["@prior"] ?? "N") == "N"
    return "direct_rules \(Shell.quote(entry.id.name)) || return 1\n"
      + (isNew ? "direct_empty \(file)\n" : "")
  }

  private static let observing = Shell.library(PackageResources.observe_firewalld_rules_sh)

  package static let functions = [
    observing,
    Shell.library(PackageResources.firewalld_rules_sh),
  ]
}
