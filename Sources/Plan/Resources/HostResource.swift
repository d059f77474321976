// SPDX-License-Identifier: Apache-2.0

package import Values

/// Something that a host needs, such as a file or a systemd unit.
///
/// Conforming types have no side effects: they compare values and return shell text.
package protocol HostResource: Sendable {
  /// The resource kind, which prefixes ids: `file` in `file:/etc/hosts`.
  static var kind: String { get }
  /// Shell functions that `converge` and `removal` call.
  static var functions: [String] { get }
  /// The id, which is unique on the host.
  var id: ResourceID { get }
  /// Why the host needs it, for `plan` and `explain`.
  var reason: String { get }
  /// A digest of everything whose changes require a restart of the units that use the resource.
  var fingerprint: Digest { get }
  /// Adds the checks of the resource to a script, which prints their results with `label`.
  func observe(as label: String, in script: inout ObservationScript)
  /// Compares the resource with its state on the host; returns nil if nothing has to change.
  func change(from observed: Observation, in context: PlanContext) -> Change?
  /// Returns shell statements that make the change, atomically and idempotently.
  ///
  /// If they fail, they print a message on standard error and `return 1`.
  func converge(_ change: Change, in context: ApplyContext) -> String
  /// The fields that `reset` needs besides the id, as `key=value` without secrets.
  var manifestFields: [String] { get }
  /// The state that the host records before Kubewright first changes the resource, so that `reset`
  /// can restore it.
  var prior: PriorState { get }
  /// Returns shell statements that undo `converge`; they succeed if nothing is left to remove.
  static func removal(of entry: ManifestEntry) -> String
}

extension HostResource {
  package static var functions: [String] { [] }
  package var manifestFields: [String] { [] }
  package var prior: PriorState { .nothing }

  /// Returns a change of this resource.
  func change(
    _ action: Change.Action,
    _ summary: String,
    contents: ContentChange? = nil
  ) -> Change {
    Change(id: id, action: action, summary: summary, contents: contents, reason: reason)
  }
}

/// The state that a host records before Kubewright first changes something.
package enum PriorState: Sendable, Equatable {
  case nothing
  /// A copy of the file at a path.
  case path(String)
  /// Whether a directory existed, and whether it was empty.
  case directory(String)
  /// The value of a kernel setting, read from its file in /proc/sys.
  case setting(String, dropIn: String)
  /// Whether a unit was enabled and active.
  case unit(String)
  /// Whether a unit was masked.
  case mask(String)
}

/// The inputs of `HostResource.change` besides the observation.
package struct PlanContext: Sendable {
  /// The earlier resources that this plan changes.
  var changed: Set<ResourceID>
  /// The fingerprints of all resources of the host.
  var fingerprints: [ResourceID: Digest]
  /// The resource's entry in the host's manifest.
  var entry: ManifestEntry?
}

/// The inputs of `HostResource.converge` besides the change.
package struct ApplyContext: Sendable {
  /// All packages that the script installs, by batch.
  var packages: [String: [String]]
  /// The packages that the plan removes, in this stage or in another.
  var leavingPackages: [String] = []
  /// The resources that the script creates or updates.
  var changed: Set<ResourceID> = []
  /// The number of binaries to install, by digest.
  ///
  /// A binary with a unique digest may hard-link the cached file instead of copying it.
  var digestUses: [Digest: Int]
  /// The binaries that the host stores once under several names.
  var sharedBinaries: [Digest: SharedBinary] = [:]
  /// The fingerprints of all resources of the host.
  var fingerprints: [ResourceID: Digest]
}
