// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec

/// When hosts get their binaries.
///
/// A host of the cluster has all of them before anything changes. New hosts have nothing to lose:
/// they download while packages are installed, and workers while the control plane starts.
struct Transfers {
  let survey: Survey
  let stages: [PlannedStage]

  private typealias Binaries = [String: [ResourceID]]

  var all: [Step] { step(Step.Action.sendBinaries, binaries(in: stages)) }

  func steps(before stage: Stage) -> [Step] {
    let isFirst = stage == stages.first?.stage
    guard overlaps else { return isFirst ? all : [] }
    let groups = [stages.filter { $0.stage < .workers }, stages.filter { $0.stage >= .workers }]
      .map { $0.filter { !binaries(in: [$0]).isEmpty } }.filter { !$0.isEmpty }
    func download(_ index: Int) -> [Step] {
      step(Step.Action.download, binaries(in: groups.dropFirst(index).first ?? []))
    }
    let due = groups.indices.filter { groups[$0].first?.stage == stage }.flatMap { index in
      step(Step.Action.sendBinaries, binaries(in: groups[index])) + download(index + 1)
    }
    return (isFirst ? download(0) : []) + due
  }

  /// Uploads never overlap: on a slow link, the requests of the run would wait behind them.
  private var overlaps: Bool {
    let hosts = binaries(in: stages).keys
    return survey.cluster.artifacts.delivery == .download
      && hosts.allSatisfy { survey.facts[$0]?.manifestCluster == nil }
      && hosts.contains { host in
        survey.desired(on: host).contains {
          if case .binary(let binary) = $0.resource {
            CacheTransfer.canDownload(binary)
          } else {
            false
          }
        }
      }
  }

  private func binaries(in stages: [PlannedStage]) -> Binaries {
    Dictionary(grouping: stages.flatMap(\.hosts), by: \.host).mapValues { plans in
      plans.flatMap(\.changes).filter { $0.id.kind == Binary.kind && $0.action != .remove }
        .map(\.id)
    }.filter { !$0.value.isEmpty }
  }

  private func step(_ action: (Binaries) -> Step.Action, _ binaries: Binaries) -> [Step] {
    on(survey.hosts.map(\.host).filter { binaries[$0] != nil }, action(binaries))
  }
}
