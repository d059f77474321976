// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Values

/// Removes hosts from a cluster that continues without them.
package protocol NodeRemoval: Sendable {
  /// A warning if the cluster loses its data with these hosts.
  var loss: String? { get }

  /// What else is removed from the cluster with `host`, as lines for the user.
  func consequences(of host: String) -> [String]

  /// Runs before anything is removed from `host`.
  /// - Returns: what happened; nil if there was nothing to do.
  /// - Throws: `Failure` if the cluster needs the host. Nothing was changed then.
  func prepare(_ host: String) async throws -> String?

  /// Runs after `host` was reset.
  /// - Returns: what happened; nil if there was nothing to do.
  func finish(_ host: String) async -> String?
}

extension Surveyor {
  /// Prepares the removal of the hosts `leaving`, which have the facts `found`.
  func nodeRemoval(
    of leaving: [String],
    found: [String: HostFacts],
    clients known: ClusterClients?
  ) async throws -> any NodeRemoval {
    let clients: Result<ClusterClients, Failure>
    do {
      if let known {
        clients = .success(known)
      } else {
        clients = .success(try await recordedControlPlane().clients)
      }
    } catch let cancellation as CancellationError {
      throw cancellation
    } catch {
      // They are not needed if no host stays, and hosts can be reset without them.
      clients = .failure((error as? Failure) ?? Failure(.step, "\(error)"))
    }
    let drain = (try? clients.get()).flatMap { clients in
      cluster.upgrade.pods == .stay
        ? nil
        : NodeDrain(
          clients: clients,
          timeout: .seconds(cluster.upgrade.drainTimeout),
          events: events
        )
    }
    // A host that has lost the role in the spec keeps its member until `up` runs.
    var present = cluster
    for index in present.hosts.indices where leaving.contains(present.hosts[index].name) {
      guard let facts = found[present.hosts[index].name], facts.holdsEtcdData else { continue }
      present.hosts[index].roles.insert(.etcd)
    }
    return cluster.isEKS
      ? EKSNodeRemoval(
        found: found,
        recorded: try state.facts(),
        hybrid: cluster.isHybrid ? Set(leaving) : [],
        clients: clients,
        drain: drain
      )
      : OwnNodeRemoval(
        present,
        leaving: leaving,
        record: try state.etcd(),
        clients: clients,
        drain: drain
      )
  }
}

extension NodeRemoval {
  /// The message for a node that could not be deleted.
  func stays(_ node: String, _ error: any Error) -> String {
    let why = (error as? Failure).map { $0.what + ($0.why.map { ", \($0)" } ?? "") }
    return "cannot delete its node: \(why ?? "\(error)"); run `kubectl delete node \(node)`"
  }
}
