// SPDX-License-Identifier: Apache-2.0

package import Components

/// One idempotent operation on etcd.
package struct EtcdStep: Sendable, Equatable, Encodable {
  package enum Action: Sendable, Equatable, Encodable {
    case add
    case promote
    case remove(member: String)
    /// Removes a member that still runs, as soon as the others have quorum without it.
    case retire(member: String)
    /// Updates a member's peer URL, if etcd has quorum by now.
    case move(member: String)
    /// Waits until etcd would keep quorum without the hosts.
    case awaitQuorum
    /// Waits until a member has a leader again.
    ///
    /// A health check would not do, because no member is healthy while the database is full.
    case awaitLeader
    /// Prepares a member's log for the next etcd release.
    case checkpoint
    case free(EtcdSpace)
    /// Clears the alarm CORRUPT, or fails if the members on these hosts have different data.
    case disarmCorruption
    /// Records that etcd has data, so that this is known even if the run is interrupted later.
    case record
  }

  package var action: Action
  /// The hosts or members that the step affects.
  package var hosts: [String]
  /// The hosts whose members the step may query.
  package var asking: [String]

  package init(_ action: Action, _ hosts: [String] = [], asking: [String] = []) {
    self.action = action
    self.hosts = hosts
    self.asking = asking
  }

  /// Returns the steps that defragment `members` one at a time, and that recover a full database.
  ///
  /// The leader is last, because all writes wait for it. A full etcd has no quorum to protect.
  package static func defragmenting(
    _ members: [String],
    absent: [String] = [],
    leader: String?,
    isFull: Bool
  ) -> [Self] {
    let order = members.filter { $0 != leader } + members.filter { $0 == leader }
    let waits = !isFull && Quorum(of: members.count).survivesOne
    let steps = order.flatMap { host in
      (waits ? [Self(.awaitQuorum, [host], asking: members + absent)] : []) + [
        Self(.free(.defragment), [host])
      ]
    }
    guard isFull, let last = order.last else { return steps }
    return [Self(.free(.compact), [last])] + steps + [Self(.free(.disarm), [last])]
  }

  package var summary: String {
    switch action {
    case .add: "add the member to etcd"
    case .promote: "promote the learner to a voting member"
    case .remove, .retire: "remove the member from etcd"
    case .move: "give the member its new address"
    case .awaitQuorum: "wait until etcd has quorum without it"
    case .awaitLeader: "wait until the member has a leader"
    case .checkpoint: "save a checkpoint of etcd's log, if the new release needs one"
    case .free(.compact): "compact etcd's history"
    case .free(.defragment): "defragment the member"
    case .free(.disarm): "disarm the alarm NOSPACE"
    case .disarmCorruption: "compare the members, and disarm the alarm CORRUPT"
    case .record: "record that etcd has data"
    }
  }
}
