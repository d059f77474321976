// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Findings
import Platform
import Spec
import Transport
package import Values

/// The volumes of all bound claims, with their sizes and last copies, for the report.
package struct VolumeSurvey: Sendable {
  /// A claim's data in one place, whose text is hostile.
  package struct Row: Sendable, Equatable {
    package enum State: Sendable, Equatable {
      /// `saved` is when its last copy left the host.
      case measured(DataSize, saved: Timestamp?)
      /// No pod can use its data.
      case unavailable
      /// Backups leave it out, for this reason.
      case notSaved(String)
      /// It was not measured, for this reason.
      case unknown(String)
    }

    package var claim: String
    package var pods: [String] = []
    package var hosts: [String] = []
    package var state: State
  }

  package var rows: [Row] = []
  /// Why the API has not listed the volumes.
  package var fault: String?

  /// What needs attention, even if the diagnosis has missed or hidden it.
  var problems: [String] {
    if let fault { return [TerminalText.escape("The volumes cannot be listed: \(fault)")] }
    let claims: [String] = rows.filter { $0.state == .unavailable }.map(\.claim)
    guard !claims.isEmpty else { return [] }
    return [TerminalText.escape("The data of these claims is unavailable: \(NameList.of(claims)).")]
  }
}

extension VolumeSurvey {
  /// Measures the volumes, without asking the hosts in `silent`; there are none on EKS.
  ///
  /// `lost` has the names of the volumes that the diagnosis has found to be lost.
  /// - Throws: `Failure` if the state cannot be read, but not because of a host or the API.
  static func read(in session: ClusterSession, lost: Set<String>, without silent: Set<String>)
    async throws -> Self
  {
    guard session.cluster.manages(.servers) else { return Self() }
    let reader: StateReader = session.stateReader
    let limit: Duration = session.minimumTimeout.limit(.seconds(30))
    let listed: VolumeInventory?
    do {
      listed = try await withDeadline(limit) {
        try await VolumeInventory(reader.recordedControlPlane().clients)
      }
    } catch {
      try Task.checkCancellation()
      return Self(fault: (error as? Failure)?.what ?? "\(error)")
    }
    guard let inventory = listed else { return Self(fault: "the API does not answer") }
    let places = try VolumeHosts(reader)
    var paths: [String: [String]] = [:]
    for volume in inventory.local {
      guard let path = volume.path else { continue }
      for host in places.candidates(for: volume) { paths[host, default: []].append(path) }
    }
    let answers: Fleet.Outcomes<[VolumeVerdict]> = try await reader.guardedFleet()
      .each(of: paths.keys.filter { !silent.contains($0) }) { [paths] member in
        try await HostVolumes(member, among: inventory.paths(on: member.spec.name, places))
          .measure(paths[member.spec.name] ?? [], within: limit)
      }
    func verdict(on host: String, of path: String?) -> VolumeVerdict {
      guard let answer = answers[host], let index = paths[host]?.firstIndex(of: path ?? "") else {
        return .failed("the host does not answer")
      }
      switch answer {
      case .success(let all): return all[index]
      case .failure(let failure): return .failed(failure.what)
      }
    }
    let local: [Row] = inventory.local.flatMap { volume in
      let found = places.candidates(for: volume).map { ($0, verdict(on: $0, of: volume.path)) }
      return rows(of: volume, Dictionary(found) { $1 }, isLost: lost.contains(volume.name))
    }
    let others: [Row] = inventory.otherClaims.map {
      Row(claim: $0, state: .notSaved("its storage is not a directory on a node"))
    }
    return Self(rows: local + others)
  }

  /// Returns a row for each host that may have the volume's data, and at least one.
  static func rows(of volume: NodeVolume, _ verdicts: [String: VolumeVerdict], isLost: Bool)
    -> [Row]
  {
    func row(_ hosts: [String], _ state: Row.State) -> Row {
      Row(claim: volume.claim, pods: volume.pods.map(\.name), hosts: hosts, state: state)
    }
    let hosts: [String] = verdicts.keys.sorted()
    if isLost || volume.isReleased {
      return [row(hosts.isEmpty ? volume.namedNodes : hosts, .unavailable)]
    }
    if hosts.isEmpty {
      return [row(volume.nodes, .notSaved("its node is not a worker of the spec"))]
    }
    let found: [Row] = hosts.compactMap { host in
      switch verdicts[host] {
      case .measured(let size, let saved): row([host], .measured(size, saved: saved))
      case .foreign(let reason): row([host], .notSaved(reason))
      case .failed(let reason): row([host], .unknown(reason))
      case .missing, .copied, nil: nil
      }
    }
    guard found.isEmpty else { return found }
    return [row(hosts, volume.expectsPath ? .unavailable : .unknown("it awaits its first pod"))]
  }
}
