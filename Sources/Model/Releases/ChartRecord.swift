// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The chart and values with which each release was last completed, hooks included.
///
/// The record is in the data of the ApplySet's ConfigMap, where all operators find it:
/// `chart.NAMESPACE.NAME` is `install DIGEST` or `upgrade DIGEST`, and `upgrade unfinished` in
/// between. `hooks.NAMESPACE.NAME` is the DIGEST whose `DeleteHooks` are stored, or `none`.
/// `handover.NAMESPACE.NAME` is the tool to which some of the release's objects are still to be
/// handed over.
package struct ChartRecord: Sendable {
  package enum HookState: Sendable {
    /// An earlier version of Kubewright has completed the release.
    case unknown
    case absent
    case stored
  }

  private enum Topic: String, CaseIterable {
    case chart
    case hooks
    case handover
  }

  private static let unfinished: JSONValue = "upgrade unfinished"
  private static let noHooks: JSONValue = "none"
  private let entries: [String: JSONValue]

  /// `parent` is the ApplySet's ConfigMap, if there is one.
  package init(parent: JSONValue?) {
    entries = parent?["data"]?.object ?? [:]
  }

  /// Returns nil for a release that has never been completed.
  ///
  /// A completed installation still counts as an installation until the next change, because
  /// templates can tell the two operations apart.
  package func state(of chart: ChartSpec, digest: Digest) -> Release.State? {
    guard let entry = entries[Self.key(of: chart)]?.string else { return nil }
    guard successor(of: chart) == nil else { return .due(.upgrade) }
    let completed = Release.Operation.allCases.first { entry == "\($0.rawValue) \(digest)" }
    return completed.map { .completed($0) } ?? .due(.upgrade)
  }

  /// Returns the merge patch that marks a release as pending; an installation is pending if it has
  /// no record.
  package static func patch(beginning release: Release) -> JSONValue? {
    guard release.state.operation == .upgrade else { return nil }
    return ["data": .object([key(of: release.spec): unfinished])]
  }

  /// Returns the ConfigMap merge patch that records a release as completed.
  package static func patch(completing release: Release) -> JSONValue {
    let entry = "\(release.state.operation.rawValue) \(release.digest)"
    var data = [key(of: release.spec): JSONValue.string(entry)]
    data[key(.handover, of: release.spec)] = .null
    if release.deleteHooks.isEmpty { data[key(.hooks, of: release.spec)] = noHooks }
    return ["data": .object(data)]
  }

  package func deleteHooks(of chart: ChartSpec) -> HookState {
    guard let entry = entries[Self.key(.hooks, of: chart)] else { return .unknown }
    return entry == Self.noHooks ? .absent : .stored
  }

  /// Whether the stored delete hooks match this chart and these values.
  package func storesDeleteHooks(of release: Release) -> Bool {
    entries[Self.key(.hooks, of: release.spec)]?.string == "\(release.digest)"
  }

  package static func patch(storingDeleteHooks release: Release) -> JSONValue {
    ["data": .object([key(.hooks, of: release.spec): .string("\(release.digest)")])]
  }

  /// Returns the merge patch to apply before delete hooks, in case the chart is added back to the
  /// spec.
  ///
  /// Adding the entry back counts as an upgrade while the release still has its objects, and as an
  /// installation afterwards.
  package func patch(removing chart: ChartSpec, at event: DeleteHooks.Event) -> JSONValue {
    let key = Self.key(of: chart)
    let entry: JSONValue = event == .before && entries[key] != nil ? Self.unfinished : .null
    return ["data": .object([key: entry])]
  }

  package static func patch(forgetting chart: ChartSpec) -> JSONValue {
    let keys: [String] = Topic.allCases.map { key($0, of: chart) }
    return ["data": .ordered(keys.map { (key: $0, value: .null) })]
  }

  /// Returns the target tool of an unfinished handover.
  package func successor(of chart: ChartSpec) -> ChartSpec.Manager? {
    entries[Self.key(.handover, of: chart)]?.string.flatMap { ChartSpec.Manager(rawValue: $0) }
  }

  package static func patch(handing chart: ChartSpec, to tool: ChartSpec.Manager) -> JSONValue {
    ["data": .object([key(.handover, of: chart): .string(tool.rawValue)])]
  }

  /// Returns the recorded releases besides `wanted`, with only their names and namespaces.
  package func stale(besides wanted: [ChartSpec]) -> [ChartSpec] {
    var seen = Set(wanted.map(\.release))
    return entries.keys.sorted().compactMap { key -> ChartSpec? in
      let parts = key.split(separator: ".").map { TerminalText.escape(String($0)) }
      guard parts.count == 3, Topic(rawValue: parts[0]) != nil else { return nil }
      let chart = ChartSpec(name: parts[2], namespace: parts[1])
      return seen.insert(chart.release).inserted ? chart : nil
    }
  }

  private static func key(_ topic: Topic = .chart, of chart: ChartSpec) -> String {
    "\(topic.rawValue).\(chart.namespace).\(chart.name)"
  }
}

extension ChartSpec {
  /// Its name in plans, like that of an object: `chart/cilium -n kube-system`.
  package var title: String { "chart/\(name) -n \(namespace)" }
}
