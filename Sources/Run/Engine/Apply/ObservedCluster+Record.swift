// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec

extension ObservedCluster {
  /// Stores a run's progress, so that an interrupted one can continue.
  func record(_ milestone: Step.Milestone, _ hosts: [String], in state: StateDirectory) throws {
    switch milestone {
    case .agreed, .unchanged:
      try state.create()
      for (host, var facts) in observedState.facts {
        // Omit the machine's identity: this run may change it, so it must always come from a probe.
        facts.identity = nil
        try state.record(facts, of: host)
      }
      try controlPlane?.save(observedState, in: state)
      try recordRebuilds(in: state)
      try recordNodes(at: milestone, in: state)
    case .changing: try state.update { $0.add(changedWorkers: hosts) }
    case .rebuilt: try state.update { $0.setRebuilds { $0.subtracting(hosts) } }
    case .losingProxy, .servicesChecked:
      try state.update { record in
        let others = (record.uncheckedServices ?? []).filter { !hosts.contains($0) }
        let all = milestone == .losingProxy ? others + hosts : others
        record.uncheckedServices = all.isEmpty ? nil : all
      }
    case .applied, .restored:
      try state.update { record in
        record.forgetChangedWorkers()
        // These records described the data that the restore has replaced.
        if milestone == .restored {
          record.pendingRollouts = nil
          record.replicas = nil
        }
      }
      if let etcd = observedState.etcd {
        try state.record(etcd: etcd.recordWhenDone(observedState.cluster))
      }
      try recordNodes(at: milestone, in: state)
    case .renewed:
      try state.update {
        $0.forgetChangedWorkers()
        $0.add(changedWorkers: observedState.changedWorkers)
      }
    case .admitted:
      try state.update { record in
        record.forgetChangedWorkers()
        record.add(
          changedWorkers: observedState.changedWorkers.filter {
            !observedState.newcomers.contains($0)
          }
        )
        for index in record.hosts.indices where observedState.facts[record.hosts[index].name] != nil
        {
          record.hosts[index].membership?.phase = .joined
        }
        let skipped: Set<String> = Set(observedState.skipped.keys)
        let previous: [String] = record.outdatedHosts ?? []
        record.set(
          outdatedHosts: observedState.newcomers.isEmpty ? skipped.intersection(previous) : skipped
        )
      }
    case .leaving: try state.recordLeaving(hosts)
    case .left: try state.forgetHosts(hosts, withoutKeys: true)
    }
  }

  /// An unfinished rebuild ends if its host was reset or replaced, or is no longer a worker.
  private func recordRebuilds(in state: StateDirectory) throws {
    guard try !observedState.rebuiltHosts.isEmpty || state.read().rebuilds != nil else { return }
    let workers: [String] = observedState.names(with: .worker).filter { !observedState.isNew($0) }
    try state.update {
      $0.setRebuilds { $0.intersection(workers).union(observedState.rebuiltHosts) }
    }
  }

  /// Old labels and taints stay on record until they are removed from the nodes.
  private func recordNodes(at milestone: Step.Milestone, in state: StateDirectory) throws {
    let isDone: Bool = milestone != .agreed
    let old = try state.managedNodeLabels().filter {
      !isDone || observedState.skipped[$0.key] != nil
    }
    let wanted = ManagedNodeLabels.wanted(by: observedState.cluster)
    try state.record(managedNodeLabels: wanted.merging(old) { $0.union($1) })
    if observedState.cluster.manages(.allNodes) {
      try state.recordHosts(of: observedState, at: milestone)
    }
  }
}
