// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The chart and values with which each release was last completed, hooks included.
///
/// The record is in the data of the ApplySet's ConfigMap, where all operators find it:
/// `chart.NAMESPACE.NAME` is `install DIGEST` or `upgrade DIGEST`, and `upgrade unfinished` in
/// between.
package struct ChartRecord: Sendable {
  private static let prefix = "chart."
  private let entries: [String: JSONValue]

  /// `parent` is the ApplySet's ConfigMap, if there is one.
  package init(parent: JSONValue?) {
    entries = (parent?["data"]?.object ?? [:]).filter { $0.key.hasPrefix(Self.prefix) }
  }

  /// Returns nil for a release that has never been completed.
  ///
  /// A completed installation stays one until the next change, because templates can tell the two
  /// operations apart.
  func state(of chart: ChartSpec, digest: Digest) -> Release.State? {
    guard let entry = entries[Self.key(of: chart)]?.string else { return nil }
    let completed = Release.Operation.allCases.first { entry == "\($0.rawValue) \(digest)" }
    return completed.map { .completed($0) } ?? .due(.upgrade)
  }

  /// Returns the merge patch that keeps a release due; an installation is due without a record.
  package static func patch(beginning release: Release) -> JSONValue? {
    guard release.state.operation == .upgrade else { return nil }
    return ["data": .object([key(of: release.spec): "upgrade unfinished"])]
  }

  /// Returns the merge patch of the ConfigMap that records a release as completed.
  package static func patch(completing release: Release) -> JSONValue {
    let entry = "\(release.state.operation.rawValue) \(release.digest)"
    return ["data": .object([key(of: release.spec): .string(entry)])]
  }

  /// Returns the recorded releases besides `wanted`, each with the patch that forgets it.
  package func stale(besides wanted: [ChartSpec]) -> [(title: String, patch: JSONValue)] {
    Set(entries.keys).subtracting(wanted.map(Self.key)).sorted().compactMap { key in
      let parts = key.split(separator: ".").map { TerminalText.escape(String($0)) }
      guard parts.count == 3 else { return nil }
      return (ChartSpec(name: parts[2], namespace: parts[1]).title, ["data": .object([key: .null])])
    }
  }

  private static func key(of chart: ChartSpec) -> String {
    "\(prefix)\(chart.namespace).\(chart.name)"
  }
}

extension ChartSpec {
  /// Its name in plans, like that of an object: `chart/cilium -n kube-system`.
  package var title: String { "chart/\(name) -n \(namespace)" }
}
