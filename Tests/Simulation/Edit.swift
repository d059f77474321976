// SPDX-License-Identifier: Apache-2.0

import Spec

/// A change of the spec beside its hosts and its release, or of a file that it names.
///
/// A revision stands for the contents; nil takes the thing out of the spec.
package enum Edit: Sendable, Equatable {
  case manifest(SimulatedManifest, revision: Int?)
  case chart(revision: Int?)
  case chartHandedOver(Bool)
  /// A file of all hosts, and a drop-in of the kubelet.
  case files(revision: Int?)
  /// The command of `upgrade.between`.
  case command(revision: Int?)
  case metrics(Bool)
  /// Taints these hosts, and no others.
  case taints([String])
  case maxUnavailable(Int?)
  case podsStay(Bool)
}

/// The result of all edits so far.
struct Settings: Equatable {
  private(set) var manifests: [SimulatedManifest: Int] = [:]
  private(set) var chart: Int?
  private(set) var files: Int?
  private var chartManager = ChartSpec.Manager.kubewright
  /// Whether the spec has the manifests that a mess breaks.
  var hasApplications = false
  /// Whether one of them has not rolled out, so that every `up` fails.
  var hasStuckRollout = false
  private var hasMetrics = false
  private var tainted: [String] = []
  private var upgrade = UpgradeSpec(drainTimeout: 120)

  mutating func make(_ edit: Edit) {
    switch edit {
    case .manifest(let manifest, let revision): manifests[manifest] = revision
    case .chart(let revision): chart = revision
    case .chartHandedOver(let isOn): chartManager = isOn ? .helm : .kubewright
    case .files(let revision): files = revision
    case .command(let revision): upgrade.between.command = revision.map { "check \($0)" }
    case .metrics(let isOn): hasMetrics = isOn
    case .taints(let hosts): tainted = hosts
    case .maxUnavailable(let count): upgrade.maxUnavailable = count
    case .podsStay(let stay): upgrade.pods = stay ? .stay : .move
    }
  }

  func hasSameFiles(as other: Self) -> Bool {
    manifests == other.manifests && chart == other.chart && files == other.files
  }

  func add(to cluster: inout ClusterSpec, _ directory: SpecDirectory) {
    cluster.upgrade = upgrade
    if hasMetrics { cluster.addons.componentMetrics = ComponentMetricsSpec() }
    cluster.manifests = SimulatedManifest.allCases.filter { manifests[$0] != nil }
      .map { .path(directory.path(of: $0)) }
    if hasApplications { cluster.manifests.append(.path(directory.applications)) }
    if chart != nil {
      cluster.charts = [SimulatedChart.spec(values: directory.values)]
      cluster.charts[0].manager = chartManager
    }
    for (index, host) in cluster.hosts.enumerated() {
      let isWorker = host.roles.contains(.worker)
      if isWorker, tainted.contains(host.name) {
        cluster.hosts[index].taints = [Taint(key: "dedicated", value: "", effect: .noSchedule)]
      }
      guard files != nil else { continue }
      let paths = ["/etc/motd"] + (isWorker ? ["/etc/systemd/system/kubelet.service.d/a.conf"] : [])
      cluster.hosts[index].system.files = paths.map { HostFileSpec(path: $0, from: directory.file) }
    }
  }
}
