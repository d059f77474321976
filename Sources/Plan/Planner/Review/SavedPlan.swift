// SPDX-License-Identifier: Apache-2.0

package import Values

/// A reviewed plan, bound to the spec and to the files that the spec references.
///
/// It has no secrets.
package struct SavedPlan: Sendable, Equatable, Codable {
  package static let format = 2

  /// Tells whether files have the same contents as before, without revealing the contents.
  package struct KeyedDigest: Sendable, Equatable, Codable {
    package enum Method: String, Sendable, Codable {
      /// With a key of the state directory.
      case hmac
      /// For a state directory without keys.
      case scrypt
    }

    package let method: Method
    package let salt: String
    package let digest: Digest

    package init(method: Method, salt: String, digest: Digest) {
      self.method = method
      self.salt = salt
      self.digest = digest
    }
  }

  package private(set) var format = Self.format
  package let cluster: String
  /// The digest of the spec's text.
  package let spec: Digest
  /// nil if the spec names no files.
  package let files: KeyedDigest?
  /// The digest of the files that had been applied last when this plan was saved.
  package var formerFiles: KeyedDigest?
  /// The hosts that `--rebuild` has named; nil if there are none.
  package let rebuiltHosts: [String]?
  /// The hosts whose changes the plan does not show; nil if there are none.
  private let unseenHosts: [String]?
  /// The planned effects, by name.
  private var items: [String: Effect.Item]

  /// `again` is a second plan made at the same time, which shows the contents that each run
  /// regenerates.
  package init(_ plan: ClusterPlan, again: ClusterPlan, spec: Digest, files: KeyedDigest? = nil) {
    var first = ApprovedChanges.nothing
    var second = ApprovedChanges.nothing
    first.add(plan)
    second.add(again)
    cluster = plan.cluster
    self.spec = spec
    self.files = files
    items = first.items
    rebuiltHosts = plan.rebuiltHosts.isEmpty ? nil : plan.rebuiltHosts
    unseenHosts = plan.unseenHosts.isEmpty ? nil : plan.unseenHosts.sorted()
    for (name, item) in items where second.items[name] != item {
      items[name] = Effect.Item(action: item.action)
    }
  }

  /// The changes that this plan approves.
  package var agreement: ApprovedChanges { ApprovedChanges(items: items) }

  /// The approved changes when an interrupted run of this spec is resumed.
  package var continuedAgreement: ApprovedChanges {
    var continued: ApprovedChanges = agreement
    continued.interruptedWithout = Set(unseenHosts ?? [])
    return continued
  }
}
