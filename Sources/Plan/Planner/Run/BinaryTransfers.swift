// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Decides when hosts get their binaries.
///
/// An existing host gets all of them before anything changes. On new hosts a failed download breaks
/// nothing, so they download while packages are installed, and workers while the control plane
/// starts.
struct BinaryTransfers {
  let observedState: ObservedState
  let stages: [PlannedStage]

  private typealias Binaries = [String: [ResourceID]]

  var all: [Step] { step(Step.Action.sendBinaries, binaries(in: stages)) }

  func steps(before stage: Stage) -> [Step] {
    let isFirst = stage == stages.first?.stage
    guard overlaps else { return (isFirst ? all : []) + (stage == .workers ? ahead : []) }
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

  /// The downloads for the next upgrade.
  ///
  /// They start after `sendBinaries`, which removes other releases from the caches, and after
  /// etcd's restarts, so that they do not compete with etcd for the disks.
  private var ahead: [Step] {
    guard observedState.cluster.artifacts.delivery == .download, !observedState.nextBinaries.isEmpty
    else {
      return []
    }
    let current = observedState.newBinaries
    var wanted: [String: [Binary]] = [:]
    for host in observedState.cluster.hosts {
      // Switches are skipped, because their cache is on their small flash.
      guard let facts = observedState.facts[host.name], host.profile(by: facts) != .eos else {
        continue
      }
      var digests: Set<Digest> = []
      let next = observedState.nextBinaries[host.name, default: []].filter {
        CacheTransfer.canDownload($0) && digests.insert($0.digest).inserted
      }
      let bytes: Int = (current[host.name, default: []] + next).reduce(0) { $0 + $1.size }
      // A binary may take up space three times: as an archive, in the cache, and installed. The
      // next plan checks the space again.
      let needed: Int = MachineChecks.minimumFreeMiB + 3 * (bytes >> 20)
      if !next.isEmpty, facts.freeMiB >= needed { wanted[host.name] = next }
    }
    return on(observedState.hosts.map(\.host).filter { wanted[$0] != nil }, .downloadAhead(wanted))
  }

  /// Whether binaries are transferred in the background while other steps run.
  ///
  /// Only downloads are: on a slow link, the run's other requests would queue behind an upload.
  private var overlaps: Bool {
    let hosts = binaries(in: stages).keys
    return observedState.cluster.artifacts.delivery == .download
      && hosts.allSatisfy { observedState.facts[$0]?.manifestCluster == nil }
      && hosts.contains { host in
        observedState.desired(on: host).contains {
          if case .binary(let binary) = $0.resource {
            CacheTransfer.canDownload(binary)
          } else {
            false
          }
        }
      }
  }

  private func binaries(in stages: [PlannedStage]) -> Binaries {
    var binaries: Binaries = [:]
    for plan in stages.flatMap(\.hosts) {
      for change in plan.changes where change.id.kind == Binary.kind && change.action != .remove {
        binaries[plan.host, default: []].append(change.id)
      }
    }
    return binaries
  }

  private func step(_ action: (Binaries) -> Step.Action, _ binaries: Binaries) -> [Step] {
    on(observedState.hosts.map(\.host).filter { binaries[$0] != nil }, action(binaries))
  }
}

extension ObservedState {
  /// The steps that put all new binaries into the hosts' caches, and install none.
  package var delivery: [Step] {
    let binaries: [String: [ResourceID]] = newBinaries.mapValues { $0.map(\.id) }
    return on(hosts.map(\.host).filter { binaries[$0] != nil }, .sendBinaries(binaries))
  }
}
