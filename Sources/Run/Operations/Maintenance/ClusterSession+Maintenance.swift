// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Findings
import Planner
import Spec
import Values

/// Reports on open groups and the unattended service for plans and `status`.
extension ClusterSession {
  func maintenanceEvidence() async throws -> MaintenanceEvidence {
    let clients: ClusterClients = try await stateReader.recordedControlPlane().clients
    let status: MaintenanceStatus = try await MaintenanceStatus(readFrom: clients)
    let now: Timestamp = .now()
    var evidence: MaintenanceEvidence = MaintenanceEvidence()
    evidence.silentSeconds = status.heartbeat.map { now.seconds - $0.seconds }
    evidence.errors = status.errors
    if let record = try state.read().patching, record.phase == .halted {
      evidence.halt = record.reason ?? ""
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

  func patchWarnings(_ record: StateRecord) -> [String] {
    guard let patch = record.patching?.release, patch.minor == cluster.kubernetes.version.minor,
      patch > addresses.spec.kubernetes.version
    else { return [] }
    let effect: String =
      patch == cluster.kubernetes.version
      ? "the cluster keeps" : "without maintenance.patches, this plan undoes"
    return [
      "\(effect) the automatic patch \(patch); to put it into the spec, set kubernetes.version"
    ]
  }

  func maintenanceWarnings(after previous: ClusterSpec?, _ record: StateRecord) -> [String] {
    let keys: [String] = [MaintenanceService.warning(from: previous, to: cluster)].compactMap(
      \.self
    )
    guard var before = previous, !before.openGroups.isEmpty else { return keys }
    for (index, host) in before.hosts.enumerated() where host.nodeIP == .unspecified {
      before.hosts[index].nodeIP =
        record.hosts.first { $0.name == host.name }?.nodeIP ?? .unspecified
    }
    let hasMoved: Bool = JoinScript.servers(of: before) != JoinScript.servers(of: cluster)
    let isEdited: Bool = cluster.openGroups.contains { group in
      guard let old = before.openGroup(group.name) else { return false }
      return old.authorizedKeys != group.authorizedKeys || old.providerID != group.providerID
        || old.user != group.user
    }
    return keys + (hasMoved || isEdited ? cluster.userDataNotice : [])
  }
}

extension ClusterSpec {
  /// The lines for a plan that invalidates the user data of open groups.
  var userDataNotice: [String] {
    guard !openGroups.isEmpty else { return [] }
    return [
      "Open groups need new user data afterwards: "
        + "run `kubewright render --format cloud-init`."
    ]
  }
}
