// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// etcd's requirements for a run that skips some of its members.
extension EtcdPlan {
  /// Checks that the reachable hosts with data, `holders`, are a majority of the voting members.
  ///
  /// They need not be healthy, because the run may repair them first.
  func requireQuorum(among holders: [String], _ found: EtcdObservation) throws {
    let voters = found.members.isEmpty ? hosts.count : found.members.count { !$0.isLearner }
    guard !absent.isEmpty, !Quorum(of: voters).isReached(by: holders.count) else { return }
    throw found.outage.refusal(
      to: "reach etcd's quorum",
      because: "\(holders.count) of its \(voters) members are on hosts that answer",
      ifLost: "remove or replace its entry in the spec, and \(rescue.remedy())"
    )
  }

  /// Checks that, while etcd hosts are skipped, the only membership change is removing dead
  /// members.
  ///
  /// That is the one change that cannot weaken the quorum.
  func requireSameMembers(_ found: EtcdObservation) throws {
    guard !absent.isEmpty else { return }
    let voters = found.members.filter { !$0.isLearner && !$0.name.isEmpty }
    let unjoined = hosts.filter { host in
      absent.contains(host.name) && !isUnknown && !voters.contains { $0.isOn(host) }
    }
    var changing = joining + postponed + learners + moved.keys.sorted()
    changing += unjoined.map(\.name)
    changing += (retiring + leaving).filter { $0.reason == .unwanted }.map(\.name)
    guard !changing.isEmpty else { return }
    throw found.outage.refusal(
      to: "change the etcd members",
      because:
        "\(changing.joined(separator: ", ")) would join, move or leave, which needs all members"
    )
  }
}
