// SPDX-License-Identifier: Apache-2.0

package import Resources

/// A change in the API.
package struct ObjectChange: Sendable, Equatable, Encodable {
  package var action: Change.Action
  /// `clusterrolebinding/kubewright:apiserver-to-kubelet`, `node/worker-1`.
  package var name: String
  package var summary: String
  /// The diff, without secrets.
  package var comparison: UnifiedDiff?
  package var reason: String
  /// For a change to a Node, the name of its host, if that host remains a node.
  package var host: String?
  /// For a Node that the API reports as missing, the name of its host.
  package var unregisteredHost: String?
  /// The separate parts of a change that an interrupted run can leave half done.
  ///
  /// Saved plans compare these parts instead of the whole change.
  package var parts: [Part]?
  /// The data that the change destroys permanently.
  package var losses: [Loss] = []
  /// Whether a hook or a Job runs, or the object is deleted and created again.
  package var runsOrReplaces = false
  /// A remark that depends on the progress of a run, and that saved plans therefore do not compare.
  package var note: String?
  /// Tells apart objects of the same name whose kinds are in different API groups.
  package var identity = ""
  /// The release whose steps make the change: `NAMESPACE/NAME`.
  package var chart: String?
  package var phase = Phase.objects
  /// Whether the run waits for the rollout of its chart.
  package var isAwaited = true
  /// Whether this is a removal that waits until the end, when the replacing workloads are running.
  package var followsRollouts: Bool = false
  /// Whether the change only keeps Kubewright's list of its objects up to date.
  package var isBookkeeping: Bool = false

  package var diff: String? { comparison?.text }

  /// When a change is made; a chart's changes run in the order of these cases.
  package enum Phase: Sendable, Comparable, CaseIterable {
    /// The installation or upgrade itself.
    case release
    case definitions
    case hooksBefore
    /// The hooks for the chart's later removal are stored.
    case deleteHooks
    /// An object is deleted right before the successor that needs its port, address or claim.
    case earlyRemovals
    case objects
    case hooksAfter
    case removals
    /// This plan only predicts the change.
    case nextPlan
  }

  package enum Part: Sendable, Equatable {
    /// Belongs to the drain of `host`.
    case uncordon
    case other(String)
  }

  private enum CodingKeys: String, CodingKey {
    case action, name, summary, reason, host, unregisteredHost, note, chart
    case comparison = "diff"
  }

  package init(
    action: Change.Action,
    name: String,
    summary: String,
    diff: UnifiedDiff? = nil,
    reason: String
  ) {
    self.action = action
    self.name = name
    self.summary = summary
    self.comparison = diff
    self.reason = reason
  }
}
