// SPDX-License-Identifier: Apache-2.0

import Components

/// The impact of a step, which determines the confirmation and locks it needs.
package enum Impact: Sendable, Equatable {
  /// The step changes neither a host nor the API.
  case reads
  /// The step writes records, or makes changes that its plan lists one by one.
  case listed
  case evictsPods
  /// Pods stay on a node that is about to be disrupted.
  case leavesPods(Drain.Blocker)
  /// The step runs the user's command on this machine.
  case runs(String)
  case rebootsHosts
  /// The step stops all pods of nodes, and deletes their containers and images.
  case rebuildsNodes
  case wipesHosts
  case restartsWorkloads
  case replacesCredentials
  case replacesData
}

/// A step of any operation, as the runner sees it.
package protocol RunStep {
  var impact: Impact { get }
  /// The step's name in the journal.
  var title: String { get }
}

extension Step: RunStep {
  package var impact: Impact { action.impact }
  package var title: String { description.name }
}

extension Step.Action {
  /// The step's impact; the switch has no default, so every new step must declare one.
  package var impact: Impact {
    switch self {
    case .record(.unchanged), .noteHealth, .awaitWorkloads, .postpone: .reads
    // These waits have side effects: `newCertificate` may restart a server, and the others start
    // pods.
    case .wait(.newCertificate), .wait(.servicesWork), .wait(.podStarts): .listed
    case .wait: .reads
    case .begin, .record, .recordReboots, .noteReplicas, .noteBaseline, .identify, .sendBinaries,
      .download,
      .downloadAhead, .saveEtcd, .etcd, .cordon, .uncordon, .change, .patchNodes, .objects,
      .renewSecrets,
      .deleteLostNodes, .endRestore, .leaveEtcd, .shareNodes, .deleteNode:
      .listed
    case .drain: .evictsPods
    case .podsStay(let blocker): .leavesPods(blocker)
    case .awaitCommand(let command): .runs(command)
    case .updatePackages, .reboot: .rebootsHosts
    case .discardState: .rebuildsNodes
    case .reset: .wipesHosts
    case .restore: .replacesData
    }
  }
}

extension Step {
  /// Whether the step applies or awaits add-ons, manifests or charts, which the other steps do not
  /// depend on.
  package var isForApplications: Bool {
    if case .objects = action { stage == .addons } else { action == .wait(.rolledOut) }
  }
}
