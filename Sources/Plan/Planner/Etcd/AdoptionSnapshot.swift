// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// The etcd snapshot that `up` saves before it replaces the members of an adopted cluster.
package struct AdoptionSnapshot {
  private let observedState: ObservedState
  /// The hosts that still have the etcd member from before the adoption.
  private let previous: [String]

  package init(_ observedState: ObservedState) {
    self.observedState = observedState
    let pod = ResourceID(kind: StaticPod.kind, name: "etcd")
    previous = observedState.hosts.filter { host in
      host.changes.contains { $0.id == pod || $0.id.kind == EtcdData.kind }
    }.map(\.host)
  }

  /// Whether an earlier run has replaced a member.
  package var isResumed: Bool {
    observedState.names(with: .etcd).contains {
      !previous.contains($0) && wasChanged($0) && observedState.facts[$0]?.holdsEtcdData == true
    }
  }

  /// The hosts that can save the snapshot.
  var sources: [String] {
    previous.filter { host in
      observedState.canSaveEtcd(on: host)
        && observedState.facts[host]?.listening.contains {
          $0.port == OpenPort.etcd.ports.lowerBound
        }
          == true
    }
  }

  /// The error if the takeover would begin without a snapshot.
  ///
  /// EOS switches are exempt, because they may have no `etcdctl` to take one.
  var fault: Failure? {
    let hosts: [String] = observedState.cluster.hosts.filter { host in
      previous.contains(host.name)
        && observedState.facts[host.name].map { host.profile(by: $0) } != .eos
    }.map(\.name)
    guard !hosts.isEmpty, sources.isEmpty, !isResumed else { return nil }
    let hasTool: Bool = hosts.contains(where: observedState.canSaveEtcd)
    // An interrupted run may have stopped the only member. Failing here would leave etcd down,
    // because only this run can start it again.
    if hasTool, hosts.contains(where: wasChanged) { return nil }
    return Failure(
      .preflight,
      "cannot save etcd before the takeover",
      why: hasTool
        ? "etcd does not run on \(hosts.joined(separator: ", "))" : "no source has etcdctl",
      remedy: hasTool ? "start it first" : "add a source that has it to spec.artifacts.sources"
    )
  }

  private func wasChanged(_ host: String) -> Bool {
    observedState.manifests[host]?.isEmpty == false
  }
}

extension ObservedState {
  func canSaveEtcd(on host: String) -> Bool {
    let script = ResourceID(kind: File.kind, name: EtcdSnapshots.script)
    return desired(on: host).contains { $0.resource.id.atUsualPath == script }
  }
}
