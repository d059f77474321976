// SPDX-License-Identifier: Apache-2.0

package import Values

/// Records the content that each Job in the manifests was started with.
///
/// Kubernetes deletes finished Jobs that have `ttlSecondsAfterFinished`, so the Job itself cannot
/// record that it ran. The record is in the data of the ApplySet's ConfigMap, where all operators
/// find it: `job.NAMESPACE.NAME` is the digest of the Job's `spec`.
package struct JobRuns: Sendable {
  /// The recorded state of a Job.
  package enum State: Sendable {
    case unrecorded
    case sameContent
    case otherContent
  }

  private static let prefix = "job."
  private let digests: [String: JSONValue]

  /// `parent` is the ApplySet's ConfigMap, if there is one.
  package init(parent: JSONValue?) {
    digests = (parent?["data"]?.object ?? [:]).filter { $0.key.hasPrefix(Self.prefix) }
  }

  /// Returns nil for objects that are not Jobs.
  package func state(of object: APIObject) -> State? {
    guard let key = Self.key(of: object) else { return nil }
    guard let digest = digests[key] else { return .unrecorded }
    return digest == Self.digest(of: object) ? .sameContent : .otherContent
  }

  /// Returns the ConfigMap merge patch that records a Job; nil for other objects.
  package static func patch(recording object: APIObject) -> JSONValue? {
    key(of: object).map { ["data": .object([$0: digest(of: object)])] }
  }

  /// Returns the recorded Jobs that are not among `wanted`, each with the patch that removes its
  /// record.
  package func stale(besides wanted: [APIObject]) -> [(title: String, patch: JSONValue)] {
    Set(digests.keys).subtracting(wanted.compactMap(Self.key)).sorted().compactMap { key in
      // Names may have dots, and namespaces may not.
      let parts = key.split(separator: ".", maxSplits: 2).map(String.init)
      guard parts.count == 3 else { return nil }
      let title = APIObject.title(kind: "Job", name: parts[2], namespace: parts[1])
      return (title, ["data": .object([key: .null])])
    }
  }

  private static func key(of object: APIObject) -> String? {
    guard object.groupKind == GroupKind(group: "batch", kind: "Job") else { return nil }
    return "\(prefix)\(object.namespace ?? "default").\(object.name)"
  }

  private static func digest(of job: APIObject) -> JSONValue {
    .string(Digest(of: (job.content["spec"] ?? .null).recordedForm).hex)
  }
}
