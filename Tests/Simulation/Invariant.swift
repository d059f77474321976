// SPDX-License-Identifier: Apache-2.0

/// Everything that the simulation demands.
package enum Invariant: String, Sendable, CaseIterable {
  // etcd, at any moment.
  case writesStay = "etcd loses no acknowledged write"
  case memberDataStays = "no member's data is deleted"
  case noEmptyEtcd = "an empty etcd never replaces one with data"
  case replacedEtcdStaysDown = "an etcd cluster that a restore has replaced does not start"
  case quorumStays = "no member stops while the quorum needs it"
  case learnersKeepAddresses = "a learner keeps its address"

  // Kubernetes, after each change of a host.
  case unitsMatchBinaries = "no binary has the unit of another version"
  case oneNodeFails = "no second node fails after a first one"
  case minorsInOrder = "no API server skips a minor or goes back"
  case secretsReadable = "every API server can read all secrets"
  case passwordsStay = "a generated password stays as long as its volume"
  case tokensAccepted = "every API server accepts the tokens of the others"

  // Whatever happens was agreed: it is in a plan that the user was asked about, or has saved.
  case resetsAgreed = "each reset or reboot of a host was agreed"
  case deletionsAgreed = "each deletion was agreed"
  case evictionsAgreed = "each eviction was agreed"
  case commandsAgreed = "each command, Job or hook was agreed"
  case lossesAgreed = "each loss was in the plan's list, and `--no-destroy` causes none"
  case drainsKept = "pods leave a node first, unless the plan said that they stay"
  case writesAgreed = "each write to a host or to the API was agreed"

  // Each run.
  case lastCopyStays =
    "no command deletes the last readable copy of data unless its plan listed that"
  case locksReleased = "a run that has ended holds no lock"
  case errorsAreForUsers = "no run ends with an internal error"
  case refusalsStopNothing = "a refused command has stopped nothing"
  case asksWhileRunning = "a restore asks nothing while it has stopped a service"
  case dryRunsLeaveNothing = "a dry run leaves the hosts and the record as they were"
  case repeatsKeepWrites = "once the data is back, the same restore only continues"
  case noUnaskedKeys = "only the first `up` makes keys"
  case renewsOnly = "`certs renew --due` writes nothing but certificates to hosts"
  case worksAroundOutage = "safe work succeeds while a minority of the servers is down"
  case machinesRecognized = "a command that meets a wrong machine changes none"
  case mistakesRefused = "`up` refuses renamed nodes and other networks, and writes nothing"

  // After a cut, by the table of admissions.
  case tableRefuses = "a command that unfinished work refuses fails, and changes nothing"
  case tableContinues = "the command that continues unfinished work finishes it"
  case purposeOrUnfinished =
    "a replacement of keys is unfinished for `status`, or no service accepts an old key"

  // After a run that succeeds.
  case backupsReadable = "a backup has the keys of all its secrets"
  case oneEtcd = "the members are one cluster"
  case savedWritesReturn = "etcd has the writes that were saved or restored"
  case rebootsOnce = "`reboot` reboots each host once, however it is interrupted"
  case kubeconfigWritten = "`reboot` has a kubeconfig for the command of `upgrade.between`"
  case lostAuthoritiesEnd = "after `state recover`, no service trusts a CA of the lost directory"
  case revokedKeysEnd = "after `revoke`, no service of the spec trusts a CA that the holder had"
  case successMatches =
    "with exit code 0, nodes, members of etcd and API servers are those of the spec"
  case applicationsBlockNothing = "a broken application changes no outcome for hosts or credentials"
  case idempotent = "a second `up` changes nothing"

  // Open groups.
  case groupsKeepLimit = "no new machine joins a group that has `join.max` working members"
  case membersAreGenuine = "each member is a machine in `join.networks` that has announced itself"
  case liveHostsStay = "no live host loses its name, its address or its node, unless it is retired"
  case volumesKeepNodes = "a node with local volumes stays"
  case subnetsDiffer = "no two nodes share a pod subnet"
  case groupsSettle = "in the end, exactly the working machines have nodes, rights and routes"
  case statefulPodsRunOnce = "no pod of a StatefulSet runs twice"

  // A year of an open group.
  case noPersonNeeded = "no step needs a person, unless a stateful pod is on a silent node"
  case stateFollowsMembers = "the size of the state follows the live members"
  case serverCertificatesLast = "the certificates of the servers never expire"

  // Shared state.
  case versionsStay = "no version of the shared state is overwritten, and none goes back"
  case oneRunAtATime = "a run changes hosts only while it alone holds the lock"
  case commandsStartCurrent = "each command starts from the newest version"
  case changesAreShared = "a command that succeeds while all servers work leaves nothing unshared"
  case noNeedlessPull = "only a directory with unshared changes is asked to pull"
  case resetsLeaveNoNode = "after a reset of all hosts, no reachable member or node runs a kubelet"

  // In the end, when all machines work again.
  case finishes = "each operation can finish, with the remedies of its errors"
  case nodesMatchSpec = "the nodes are the workers of the spec, and none is cordoned"
}

/// An invariant that did not hold.
package struct Violation: Sendable, Equatable, CustomStringConvertible {
  package let invariant: Invariant
  let detail: String

  package var description: String { "broken: \(invariant.rawValue) (\(detail))" }
}

extension SequenceRunner {
  mutating func violate(_ invariant: Invariant, _ detail: String) {
    result.violations.append(Violation(invariant: invariant, detail: detail))
  }
}
