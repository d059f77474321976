// SPDX-License-Identifier: Apache-2.0

import Components

/// What a step does, as far as consent and locks depend on it.
package enum Impact: Sendable, Equatable {
  /// It changes neither a host nor the API.
  case reads
  /// It writes records, or makes changes that its plan lists one by one.
  case listed
  case evictsPods
  /// Pods stay on a node that is about to be disrupted.
  case leavesPods(Drain.Obstacle)
  /// It runs the user's command on this machine.
  case runs(String)
  case rebootsHosts
  /// It ends all pods of nodes, and deletes their containers and images.
  case rebuildsNodes
  case wipesHosts
  case restartsWorkloads
  case replacesCredentials
  case replacesData
}

extension Step.Action {
  /// It has no default, so that every new step must say what it does.
  package var impact: Impact {
    switch self {
    case .record(.unchanged), .noteHealth, .awaitWorkloads, .postpone: .reads
    // The first may restart a server, and the second starts pods.
    case .wait(.newCertificate), .wait(.servicesWork): .listed
    case .wait: .reads
    case .begin, .record, .recordReboots, .noteReplicas, .noteBaseline, .identify, .sendBinaries,
      .download,
      .downloadAhead, .saveEtcd, .etcd, .cordon, .uncordon, .change, .patchNodes, .objects,
      .renewSecrets,
      .deleteLostNodes, .endRestore, .leaveEtcd, .shareNodes, .deleteNode:
      .listed
    case .drain: .evictsPods
    case .podsStay(let obstacle): .leavesPods(obstacle)
    case .awaitCommand(let command): .runs(command)
    case .updatePackages, .reboot: .rebootsHosts
    case .discardState: .rebuildsNodes
    case .reset: .wipesHosts
    case .restore: .replacesData
    }
  }
}

extension Step {
  /// Whether it applies or awaits add-ons, manifests or charts, without which the rest can go on.
  package var isForApplications: Bool {
    if case .objects = action { stage == .addons } else { action == .wait(.rolledOut) }
  }
}
