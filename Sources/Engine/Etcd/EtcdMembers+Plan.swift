// SPDX-License-Identifier: Apache-2.0

import Components
package import Planner
import Resources
import Values

extension EtcdMembers {
  /// What to do if a member does not start, because the host of another one has lost the role.
  package var advice: String? {
    missing.isEmpty ? nil : "if these hosts had members: " + Self.returning(missing)
  }

  /// Checks that the plan starts etcd on every host that joins, and repairs it for those that wait.
  /// - Throws: `Failure` (`state`) if a member still runs although its data was deleted, or if no
  ///   member answers and nothing would change that.
  package func requireStart(in plan: ClusterPlan) throws {
    let repaired = plan.stages.filter { $0.stage <= .etcd }.flatMap(\.hosts).map(\.host)
    if let host = postponed.first, Set(repaired).isSubset(of: postponed) {
      throw Self.noAnswer("join", host)
    }
    let started = plan.stages.filter { $0.stage == .etcd }.flatMap(\.hosts).map(\.host)
    for host in joining where !started.contains(host) {
      throw Failure(
        .state,
        host: host,
        "its etcd still runs, but its data is gone",
        remedy: Self.resetMember(host)
      )
    }
  }

  /// The changes as lines of a plan.
  package var changes: [ObjectChange] {
    leaving.map {
      ObjectChange(
        action: .remove,
        name: "etcd-member/\($0.name)",
        summary: $0.why,
        reason: "A dead or unwanted member still counts for etcd's majority."
      )
    }
      + joining.map {
        ObjectChange(
          action: .create,
          name: "etcd-member/\($0)",
          summary: "joins the existing members",
          reason: "The members of etcd are the hosts with the role etcd."
        )
      }
      + postponed.map {
        ObjectChange(
          action: .create,
          name: "etcd-member/\($0)",
          summary: "joins when the others work again",
          reason: "No member answers. This run repairs them first."
        )
      }
      + learners.map {
        ObjectChange(
          action: .update,
          name: "etcd-member/\($0)",
          summary: "becomes a voting member",
          reason: "It joined as a learner, which does not count for etcd's majority."
        )
      }
      + moved.keys.sorted().map {
        ObjectChange(
          action: .update,
          name: "etcd-member/\($0)",
          summary: "gets the new address of its host",
          reason: "The other members of etcd connect to it there."
        )
      }
      + retiring.map {
        ObjectChange(
          action: .remove,
          name: "etcd-member/\($0.name)",
          summary: "leaves after the others have its data",
          reason: "Its host no longer has the role etcd."
        )
      }
  }
}
