// SPDX-License-Identifier: Apache-2.0

package import Releases
package import Values

/// What the cluster holds of the objects and charts that have left the spec.
package struct Orphans: Sendable {
  package var removals: [ObjectRemoval] = []
  /// These kinds may have further ones.
  package var unreadable: [UnreadableKind] = []
  /// When Helm last installed or upgraded each release of `removals`, or tried to.
  package var revisions: [String: String] = [:]
  /// The stored delete hooks by release, with their Secret and the time of Helm's last revision.
  package var hooks: [String: (stored: DeleteHooks, secret: JSONValue, revised: String?)] = [:]

  package init() {}
}
