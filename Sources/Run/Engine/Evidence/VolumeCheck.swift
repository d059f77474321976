// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
package import Findings
import Spec
package import Values

/// Finds the bound claims whose node or path is gone.
///
/// It asks a host only whether a path exists, and asks no host without volumes.
package struct VolumeCheck: Sendable {
  package struct Result: Sendable {
    /// The volumes of all bound claims.
    var volumes: [NodeVolume] = []
    package var lost: [LostVolume] = []
    /// Why hosts could not be asked, by name; their volumes do not count as lost.
    package var unknown: [String: Failure] = [:]
  }

  private let reader: VolumeReader
  private let fleet: Fleet
  private let cluster: ClusterSpec
  private let limit: Duration
  private let places: VolumeHosts

  /// A host's file systems must answer within `limit`.
  package init(_ stateReader: StateReader, _ clients: ClusterClients, limit: Duration) throws {
    reader = VolumeReader(clients: clients)
    fleet = stateReader.fleet
    cluster = stateReader.cluster
    self.limit = limit
    places = try VolumeHosts(stateReader)
  }

  /// Checks all volumes, without asking the hosts in `silent`.
  ///
  /// `emptied` is the result of `volumesThatStartEmpty`.
  package func run(without silent: Set<String> = [], emptied: [String: String] = [:]) async throws
    -> Result
  {
    var result = Result(volumes: try await boundVolumes())
    let missing: [String: String]
    (missing, result.unknown) = try await missingPaths(
      result.volumes,
      without: silent,
      on: places.nodes(of:)
    )
    func cause(_ volume: NodeVolume) -> LostVolume.Cause? {
      if volume.isReleased { return .released }
      if hasLostNode(volume) { return .nodeGone }
      if let host = emptied[volume.name] { return .startedEmpty(host: host) }
      return missing[volume.name].map { .pathMissing(host: $0) }
    }
    result.lost = try await reader.addingPods(to: result.volumes.filter { cause($0) != nil })
      .filter {
        $0.isReleased || $0.expectsPath || missing[$0.name] == nil || emptied[$0.name] != nil
      }
      .compactMap { volume in cause(volume).map { LostVolume(volume, $0) } }
    return result
  }

  /// Returns the hosts of the missing paths that pods would make again, by the volume's name.
  ///
  /// Call it before a restore starts the kubelets: afterwards, these paths exist.
  package func volumesThatStartEmpty() async throws -> [String: String] {
    let volumes: [NodeVolume] = try await reader.addingPods(
      to: boundVolumes().filter(\.isMadeOnDemand)
    ).filter(\.expectsPath)
    return try await missingPaths(volumes, without: []) { volume in
      // The pod of a lost node takes a volume without an affinity to any worker.
      let moves: Bool = !volume.isPinned && volume.nodes.contains { places.host(of: $0) == nil }
      return moves ? places.nodes.values.sorted() : places.nodes(of: volume)
    }.hosts
  }

  /// Only the volumes without an affinity have their pods, which tell where they are.
  private func boundVolumes() async throws -> [NodeVolume] {
    let bound: [NodeVolume] = try await reader.volumes().filter(\.isBound)
    return try await bound.filter(\.isPinned) + reader.addingPods(to: bound.filter { !$0.isPinned })
  }

  /// On EKS, the nodes that are gone may never have been ours.
  private func hasLostNode(_ volume: NodeVolume) -> Bool {
    cluster.manages(.allNodes) && volume.isPinned && places.nodes(of: volume).isEmpty
      && (volume.path != nil || !volume.namedNodes.isEmpty)
  }

  /// Returns a host for each volume whose path is missing on all of its nodes, by the volume's
  /// name.
  private func missingPaths(
    _ volumes: [NodeVolume],
    without silent: Set<String>,
    on nodes: (NodeVolume) -> [String]
  ) async throws -> (hosts: [String: String], unknown: [String: Failure]) {
    var wanted: [String: [String]] = [:]
    for volume in volumes {
      guard let path = volume.path else { continue }
      for host in nodes(volume).compactMap(places.host(of:)) where !silent.contains(host) {
        wanted[host, default: []].append(path)
      }
    }
    guard !wanted.isEmpty else { return ([:], [:]) }
    let answers: Fleet.Outcomes<Set<String>> = try await fleet.each(of: Array(wanted.keys)) {
      [wanted] member in
      let paths: [String] = wanted[member.spec.name] ?? []
      let output: String = try await member.run(
        HostSample.script(forMissing: paths, limit: limit),
        or: "cannot check its local volumes",
        remedy: "repair the host, and run `kubewright status`",
        within: limit + .seconds(30)
      )
      let numbers: Set<Int> = Set(output.split(separator: "\n").compactMap { Int($0) })
      return Set(paths.indices.filter(numbers.contains).map { paths[$0] })
    }
    let absent: [String: Set<String>] = answers.compactMapValues { try? $0.get() }
    var missing: [String: String] = [:]
    for volume in volumes {
      let own: [String] = nodes(volume)
      guard let path = volume.path,
        own.allSatisfy({ places.host(of: $0).flatMap { absent[$0] }?.contains(path) == true })
      else { continue }
      missing[volume.name] = own.first.flatMap(places.host(of:))
    }
    return (missing, answers.failures())
  }
}
