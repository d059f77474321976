// SPDX-License-Identifier: Apache-2.0

import Values

/// A change of one resource.
package struct Change: Sendable, Equatable, Encodable {
  package enum Action: String, Sendable, Encodable {
    case create
    case update
    case remove
    /// Starts a unit; `restart` and `reload` are for running units whose files changed.
    case start
    case restart
    case reload

    /// The symbol in plans.
    package var symbol: String {
      switch self {
      case .create: "+"
      case .update: "~"
      case .remove: "-"
      case .start: ">"
      case .restart: "!"
      case .reload: "^"
      }
    }
  }
  package var id: ResourceID
  package var action: Action
  /// A short line without secrets, such as `mode 0644 -> 0600`.
  package var summary: String
  /// The summary with a release version in place of digests; saved plans compare only `summary`.
  package var releaseSummary: String?
  /// How the contents change, unless they are secret.
  package var contents: ContentChange?
  package var reason: String
  /// State files that must be deleted, because the service would not start with them after this
  /// change.
  package var staleState: StaleState?
  /// Idempotent statements that run before the change.
  package var preparation: String = ""
  /// Whether a kubelet gets a pod limit that may make it reject its current pods.
  package var changesPodLimit: Bool = false
  /// Whether the change ends all pods of the node.
  package var endsPods: Bool = false
  /// Whether the change restarts a container runtime that may stop its containers.
  package var stopsContainers: Bool = false
  /// Whether the service starts after the run has discarded the state of its node.
  package var isRebuild: Bool = false

  /// A unified diff of the contents, if they are text without secrets.
  package var diff: String? { contents?.comparison?.text }

  package init(
    id: ResourceID,
    action: Action,
    summary: String,
    contents: ContentChange? = nil,
    reason: String
  ) {
    self.id = id
    self.action = action
    self.summary = summary
    self.contents = contents
    self.reason = reason
  }

  private enum CodingKeys: String, CodingKey {
    case id, action, summary, reason
    case contents = "diff"
  }
}

extension [Change] {
  /// Returns the changes of a host, followed by the restarts that `Unit.restartsWith` requires.
  package func addingRestarts(of resources: [Resource]) -> [Change] {
    var changes: [Change] = self
    for case .unit(let unit) in resources {
      guard let other = unit.restartsWith,
        contains(where: { $0.id == other && $0.action == .restart }),
        !contains(where: { $0.id == unit.id && [.create, .start, .restart].contains($0.action) })
      else { continue }
      // A restart also enables the unit, so it replaces any other change.
      changes.removeAll { $0.id == unit.id }
      changes.append(unit.change(.restart, "with \(other.name)"))
    }
    return changes
  }
}

/// Files that a service has written for its previous settings, and recreates if they are missing.
package struct StaleState: Sendable, Equatable {
  let unit: String
  let files: [String]

  package init(of unit: String, files: [String]) {
    self.unit = unit
    self.files = files
  }

  /// Shell statements that stop the service and delete its state files before the settings change.
  ///
  /// This order makes an interruption safe: either the files are already gone, or the host still
  /// has its previous settings, so the next run plans the same change again.
  var removal: String {
    "systemctl stop \(Shell.quote(unit)) && rm -f \(Shell.command(files)) && sync || return 1\n"
  }
}

/// The contents of a file before and after a change.
///
/// The diff is computed on demand, because most plans do not show it and the new files of a large
/// cluster add up to gigabytes.
package struct ContentChange: Sendable, Equatable, Encodable {
  /// nil for a new file.
  ///
  /// It may have secrets: only `comparison` is safe to show.
  package let old: [UInt8]?
  package let new: [UInt8]
  var path: String
  /// Whether the diff may show `old` unredacted, because Kubewright wrote it as non-secret text.
  private let showsOld: Bool

  package init(old: [UInt8]?, new: [UInt8], path: String, showsOld: Bool = true) {
    self.showsOld = showsOld
    self.old = old
    self.new = new
    self.path = path
  }

  package var comparison: UnifiedDiff? {
    let shown = showsOld ? old : old.map { PreviousText.hiding($0, besides: new) }
    return UnifiedDiff(old: shown, new: new, path: path, isRedacted: shown != old)
  }

  package func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(comparison)
  }
}
