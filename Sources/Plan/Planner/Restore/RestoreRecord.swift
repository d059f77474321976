// SPDX-License-Identifier: Apache-2.0

package import Components
import Facts
import Resources
import Spec
package import Values

/// The record of the last restore, kept in the state directory from the moment the cluster stops.
package struct RestoreRecord: Sendable, Equatable, Codable {
  package enum Phase: String, Sendable, Codable {
    /// No API server has served the new data, as far as a run has seen.
    case stopped
    /// The data is back, and other services may still be stopped.
    case serving
    /// The hosts run their services; objects, removals and checks may still be pending.
    case started
    /// `restore` or `up` has done the rest. The stored name is part of the record's format.
    case ended = "endedByUp"
  }

  package var phase: Phase = .stopped
  package let source: RestoreSource
  /// The host of the first member.
  package let seed: String
  /// The timestamp in the names of the directories with the previous data.
  ///
  /// All attempts share it for as long as the cluster stays stopped.
  package let stamp: String
  let token: String
  /// The record of the new etcd cluster.
  package let etcd: EtcdRecord
  /// The etcd record from before the restore stopped the cluster.
  package let former: EtcdRecord
  /// Whether the API answered before the restore stopped the cluster.
  package var hadAPI: Bool
  /// Distinguishes snapshots at the same path; earlier Kubewright versions did not record it.
  package var snapshotRevision: Int?
  /// The hosts of the volumes whose missing paths the kubelets make again, by the volume's name.
  package var emptiedVolumes: [String: String]?
  /// The volumes that hosts have received, until they are in place.
  package var volumes: [VolumePlacement]?

  /// Begins a restore that replaces `clusters`.
  ///
  /// With `mayContinue`, it resumes the restore that stopped the cluster: it creates the same etcd
  /// cluster and so keeps that cluster's data.
  /// - Throws: the errors of `RestoreSource.seed`.
  package init(
    _ source: RestoreSource,
    of observedState: ObservedState,
    replacing clusters: EtcdClusters,
    mayContinue: Bool,
    at now: Timestamp
  ) throws {
    let host: HostSpec = try source.seed(in: observedState.cluster)
    func id(_ token: String) -> String {
      EtcdIdentity.id(of: [Etcd.peerURL(of: host)], token: token)
    }
    let stopped: Self? = observedState.restore.flatMap {
      $0.phase == .stopped && !clusters.identity.replaced.contains($0.id) ? $0 : nil
    }
    // The count gives each restore a different etcd cluster ID, even within the same second.
    var token: String = "\(observedState.cluster.name)-\(now.basic)-\(clusters.all.count)"
    if mayContinue, let stopped, stopped.source.isSame(as: source), stopped.id == id(stopped.token)
    {
      token = stopped.token
    }
    let replaced: [String] = Set(clusters.all + [stopped?.id].compactMap(\.self))
      .subtracting([id(token)]).sorted()
    self.source = source
    seed = host.name
    self.token = token
    stamp = stopped?.stamp ?? now.basic
    former = stopped?.former ?? observedState.etcdRecord
    hadAPI = stopped?.hadAPI ?? false
    etcd = observedState.etcdRecord.after(.restore(seed: host, token: token, replacing: replaced))
  }

  /// The ID of the new etcd cluster.
  package var id: String { etcd.identity.id ?? "" }

  /// Where members keep the previous data.
  package var previousData: String { "/var/lib/etcd/replaced-\(stamp)" }

  package func scripts(_ observedState: ObservedState) -> EtcdRestore {
    let scripts = EtcdRestore(stamp: stamp, id: id)
    guard let host = observedState.cluster.hosts.first(where: { $0.name == seed }),
      let facts = observedState.facts[seed]
    else { return scripts }
    let cached: [(String, Digest)] = observedState.newBinaries[seed, default: []].map {
      (String($0.path.split(separator: "/").last ?? ""), $0.digest)
    }
    return scripts.seeding(
      host,
      of: observedState.cluster,
      token: token,
      architecture: facts.architecture,
      cached: Dictionary(cached) { $1 }
    )
  }

  /// Returns an error if `data` from `other` would repeat this restore by mistake.
  ///
  /// Restoring from a member again is allowed, because its data includes all writes since.
  package func refusalToRepeat(from other: RestoreSource, with data: RestoreDataReport) -> Failure?
  {
    guard phase != .stopped, !source.isMember, source.isSame(as: other),
      snapshotRevision == nil || snapshotRevision == data.revision
    else { return nil }
    return Failure(
      .state,
      "the restore of \(stamp) has already restored \(source.title)",
      why: "another restore would discard all writes since then",
      remedy: "only to replace the data once more, add --again"
    )
  }

  /// The error for a cluster that the restore `command` has stopped.
  package static func stopped(by command: String, _ kind: Failure.Kind) -> Failure {
    Failure(
      kind,
      "the cluster is stopped, because a restore has not finished; its pods keep running",
      remedy: Remedy(
        """
        to continue, fix the cause on the host or in the spec, and run \(.repeatRestore): \
        \(command)
          to roll back to the previous data, run `kubewright restore --undo`
        """
      )
    )
  }

  /// Reports the restore's progress and how to continue.
  package func failure(_ kind: Failure.Kind) -> Failure {
    guard phase != .stopped else { return Self.stopped(by: source.command, kind) }
    return Failure(
      kind,
      "etcd's data is restored, but the restore has not finished",
      why: phase == .serving
        ? "some kubelets, controllers and etcd members have yet to start"
        : "hosts and objects have yet to match the spec, and to pass the checks",
      remedy: Remedy(
        """
        fix the cause and run \(.repeatRestore), without --again: it continues, and keeps all writes
          --again would replace the data once more
        """
      )
    )
  }
}
