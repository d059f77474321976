// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Findings
import Planner
import Spec
import Values

extension MaintenanceEvidence {
  /// Reads what the unattended service reports about itself and about open groups.
  static func read(in session: ClusterSession) async throws -> Self {
    let cluster: ClusterSpec = session.cluster
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    let status: MaintenanceStatus = try await MaintenanceStatus(readFrom: clients)
    let now: Timestamp = .now()
    var evidence: MaintenanceEvidence = MaintenanceEvidence()
    evidence.silentSeconds = status.heartbeat.map { now.seconds - $0.seconds }
    evidence.errors = status.errors
    if let record = try session.state.read().patching, record.phase == .halted {
      evidence.halt = record.reason ?? ""
      evidence.errors[MaintenanceLoop.Job.patches.rawValue] = nil
    }
    if let patches = cluster.maintenance.patches {
      evidence.patchDelay = status.patchDelay
      evidence.lacksReleases =
        status.unlistedSince.map {
          PatchChoice.isOverdue(missingSince: $0, window: patches.window, at: now)
        } ?? false
    }
    for group in cluster.openGroups {
      guard let current = clients.pki.flatMap({ RenderedUserData(group, of: cluster, pki: $0) })
      else { continue }
      evidence.outdatedUserData[group.name] = status.userData[group.name]?.fault(beside: current)
    }
    for note in status.notes where note.isRecent(at: now) {
      if note.kind != .held {
        evidence.refusals.append(note.text)
      } else if cluster.members.contains(where: { $0.name == note.machine }) {
        evidence.held[note.machine] = note.text
      }
    }
    return evidence
  }
}
