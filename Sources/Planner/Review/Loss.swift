// SPDX-License-Identifier: Apache-2.0

/// Something that a plan destroys, and that no later run can bring back.
package struct Loss: Sendable, Hashable, Encodable {
  package enum Kind: String, Sendable, CaseIterable, Encodable {
    case wipedHost
    /// The data stays on a disk that no node of the cluster has.
    case strandedVolume
    case deletedVolume
    case deletedSecret
  }

  package let kind: Kind
  /// `worker-1`, `secret/db -n shop`.
  package let name: String
  /// What is lost, or why: `it goes with statefulset/db`.
  package let detail: String

  package init(_ kind: Kind, _ name: String, detail: String) {
    (self.kind, self.name, self.detail) = (kind, name, detail)
  }
}
