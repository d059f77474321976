// SPDX-License-Identifier: Apache-2.0

package import Values

/// A file that must not exist, such as an example that a package installs and its service reads.
///
/// `reset` restores a file that was there before Kubewright. A file that Kubewright installed
/// itself is deleted permanently.
package struct AbsentFile: Sendable, Equatable {
  package var path: String
  /// The plan's text for a file that Kubewright installed; nil if the file may be somebody else's.
  package var ours: String?
  package var reason: String

  package init(path: String, ours: String? = nil, reason: String) {
    self.path = path
    self.ours = ours
    self.reason = reason
  }
}

extension AbsentFile: HostResource {
  package static let kind = "absence"
  package static let functions = [ManagedPath.functions]

  /// The resource id, which is that of a `File` if Kubewright installed the file, as for any other
  /// managed file that is removed.
  package var id: ResourceID {
    ResourceID(kind: ours == nil ? Self.kind : File.kind, name: path)
  }
  package var prior: PriorState { .path(path) }
  package var fingerprint: Digest { Digest(of: path) }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.stat(label, path)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    if let ours { return observed.exists ? change(.remove, ours) : nil }
    if observed.exists { return change(.update, "remove the file") }
    // The file is absent now, but an earlier step may install a package that contains it.
    let mayCome = context.entry == nil || context.changed.contains { $0.kind == Package.kind }
    return mayCome ? change(.create, "keep the file absent") : nil
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "rm -f \(Shell.quote(path)) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    ManagedPath(entry.id.name).removal(entry)
  }
}
