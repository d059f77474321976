// SPDX-License-Identifier: Apache-2.0

import Engine
import Resources
import Spec

extension SequenceRunner {
  /// Returns what stands for a spec in the state directory: its place in `specs`.
  mutating func text(of cluster: ClusterSpec) -> String {
    if let index = specs.firstIndex(of: cluster) { return "\(index)" }
    specs.append(cluster)
    return "\(specs.count - 1)"
  }

  /// Runs `certs renew --due`, as a timer does whatever state the cluster is in.
  @discardableResult
  mutating func renew(_ faults: World.Faults, as step: Step) async -> SimulatedOperator.Outcome? {
    guard let text = try? owner.state.read().agreedSpec, let index = Int(text) else { return nil }
    let cluster = specs[index]
    let before = await world.hosts
    await world.begin(with: faults, spec: cluster.hosts)
    let outcome = await run(.renew, cluster)
    await world.begin(with: World.Faults())
    result.log.append("\(step): \(outcome)")
    for (name, host) in await world.hosts {
      for (id, installed) in host.disk.resources
      where id.kind != Unit.kind && before[name]?.disk.resources[id] != installed {
        if case .file(let file) = installed.resource, file.isCredential { continue }
        violate(.renewsOnly, "\(name): \(id)")
      }
    }
    return outcome
  }
}
