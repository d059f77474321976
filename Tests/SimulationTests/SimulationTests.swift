// SPDX-License-Identifier: Apache-2.0

import PKI
import Simulation
import Spec
import TestTraits
import Testing
import Values

/// What happens to living clusters: the real `up` against simulated machines.
///
/// `scripts/simulate` runs many more sequences.
@Suite(.slow) struct SimulationTests {
  struct Story: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// Part of the last run's outcome.
    let end: String
    let steps: [Step]

    init(_ name: String, _ end: String, _ steps: [Step]) {
      testDescription = name
      self.end = end
      self.steps = steps
    }
  }

  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]
  private static let three: [Step] = ["a", "b", "c"].map { .roles($0, all) } + [.up]
  private static let workers: [Step] = [.roles("d", [.worker]), .roles("e", [.worker]), .up]

  static let stories = [
    Story(
      "a control plane loses its role while it is down, and would miss a new key",
      "cannot replace keys without c",
      three + [
        .powerOff("c"), .roles("c", [.worker]), .up, .run(.replaceTokenKey, killedAfter: nil),
      ]
    ),
    Story(
      "a previous control plane may be down once its API server is gone",
      "applied",
      three + [
        .roles("c", [.worker]), .up, .powerOff("c"), .run(.replaceTokenKey, killedAfter: nil),
      ]
    ),
    Story(
      "etcd's only member moves to another host",
      "applied",
      [
        .roles("a", all), .roles("b", [.worker]), .up, .roles("a", [.controlPlane, .worker]),
        .roles("b", [.etcd, .worker]), .up,
      ]
    ),
    Story(
      "all members move at once",
      "applied",
      three + [
        .roles("a", [.worker]), .roles("b", [.worker]), .roles("c", [.worker]), .roles("d", all),
        .roles("e", all), .up,
      ]
    ),
    Story(
      "the only control plane is replaced by another host",
      "a held it",
      [.roles("a", all), .up, .roles("a", []), .roles("b", all), .up]
    ),
    Story(
      "a lost control plane is replaced by a host with another name",
      "applied",
      three + [.powerOff("c"), .roles("c", []), .roles("d", all), .up]
    ),
    Story(
      "a lost control plane is replaced by a host with the same name and another address",
      "applied",
      three + [.replace("c"), .move("c"), .up]
    ),
    Story(
      "the only control plane gets another address",
      "applied",
      [.roles("a", all), .roles("b", [.worker]), .up, .move("a"), .up]
    ),
    Story(
      "a member gets another address while another host joins",
      "applied",
      three + [.move("b"), .roles("d", all), .upKilled(after: 4), .up]
    ),
    Story(
      "the only member moves away from a full disk",
      "MiB",
      [
        .roles("a", all), .upWithPowerCut(at: 8), .fill("a"), .roles("b", all),
        .roles("a", [.worker]), .up,
      ]
    ),
    Story(
      "certificates expire, and a member that nobody renews keeps others from joining",
      "no route to host",
      three + [
        .pass(days: 373), .roles("b", [.worker]), .roles("d", [.etcd]), .powerOff("b"),
        .upWithPowerCut(at: 7),
      ]
    ),
    Story(
      "a host leaves while it loses a role",
      "applied",
      [
        .roles("a", all), .roles("c", [.worker]), .up, .roles("c", [.etcd]), .upKilled(after: 1),
        .roles("c", []), .up,
      ]
    ),
    Story(
      "a host leaves, and all certificates expire before anybody runs up",
      "applied",
      [
        .roles("a", all), .roles("b", [.worker]), .up, .roles("b", []), .pass(days: 580), .up,
      ]
    ),
    Story(
      "etcd's disk is not mounted",
      "no host with the role etcd holds",
      [.roles("a", all), .roles("b", [.worker]), .up, .unmount("a"), .up]
    ),
    Story(
      "a previous member returns while another host has the newest data",
      "reset --host c",
      three + [
        .roles("d", all), .up, .powerOff("c"), .roles("a", [.worker]), .roles("b", [.worker]),
        .roles("c", [.worker]), .up, .powerOn("c"), .roles("d", [.controlPlane, .worker]),
        .roles("c", all), .up,
      ]
    ),
    Story("all certificates have expired", "applied", three + [.pass(days: 400), .up]),
    Story(
      "all CAs have expired",
      "applied",
      three + workers + [.pass(days: 1500), .run(.replaceAuthority(.cluster), killedAfter: nil)]
    ),
    Story(
      "the replacement of expired CAs is interrupted",
      "applied",
      three + workers + [
        .pass(days: 1500), .run(.replaceAuthority(.etcd), killedAfter: 4),
        .run(.replaceAuthority(.etcd), killedAfter: nil),
      ]
    ),
    Story(
      "a machine is replaced after all certificates have expired",
      "applied",
      three + [.pass(days: 400), .replace("c"), .up]
    ),
    Story(
      "somebody without the state directory runs up",
      "the keys of that cluster are not in",
      three + [.upByStranger]
    ),
    Story(
      "the only control plane that stays was away while the key for tokens was replaced",
      "if the host was offline while you replaced the key",
      [
        .roles("a", all), .roles("b", [.controlPlane, .worker]), .up, .roles("b", []),
        .powerOff("b"), .up, .run(.replaceTokenKey, killedAfter: nil), .powerOn("b"),
        .roles("a", [.etcd]), .roles("b", [.controlPlane, .worker]), .up,
      ]
    ),
    Story(
      "a new kubelet exits at once",
      "Ready again",
      three + workers + [.minor(31), .upWithBrokenKubelet]
    ),
    Story("a worker leaves the spec", "applied", three + workers + [.roles("d", []), .up]),
    Story(
      "a host keeps the role etcd, but is no worker any more",
      "applied",
      three + workers + [.roles("c", [.etcd, .controlPlane]), .up]
    ),
    Story(
      "two workers become control planes",
      "applied",
      three + workers + [.roles("d", [.controlPlane]), .roles("e", [.controlPlane]), .up]
    ),
    Story(
      "the work moves to new workers",
      "applied",
      three + [
        .roles("d", [.worker]), .roles("e", [.worker]), .roles("b", [.etcd, .controlPlane]),
        .roles("c", [.etcd, .controlPlane]), .up, .roles("b", [.etcd]), .roles("c", [.etcd]), .up,
      ]
    ),
    Story(
      "a control plane leaves the spec",
      "applied",
      three + [.roles("c", []), .roles("d", all), .up]
    ),
    Story(
      "a host that leaves the spec loses power meanwhile",
      "applied",
      three + workers + [.roles("d", []), .upWithPowerCut(at: 1), .up]
    ),
    Story(
      "a new machine leaves the spec before its kubelet runs",
      "applied",
      [
        .roles("a", all), .roles("e", [.worker]), .up, .replace("e"), .upKilled(after: 2),
        .roles("e", []), .up,
      ]
    ),
    Story("an upgrade passes two minors", "applied", three + workers + [.minor(33), .up]),
    Story(
      "an upgrade over three minors is interrupted",
      "killed",
      three + workers + [.minor(33), .upKilled(after: 14)]
    ),
    Story(
      "a connection breaks while a member joins",
      "no route to host",
      three + [.roles("d", all), .upWithCutConnection(at: 2)]
    ),
    Story("an upgrade is interrupted", "killed", three + [.minor(31), .upKilled(after: 3)]),
    Story(
      "the cluster's CA is replaced",
      "applied",
      three + workers + [.run(.replaceAuthority(.cluster), killedAfter: nil)]
    ),
    Story(
      "the replacement of etcd's CA is interrupted",
      "killed",
      three + [.run(.replaceAuthority(.etcd), killedAfter: 4)]
    ),
    Story(
      "a worker without power misses the new CA",
      "would lose API access",
      three + workers + [.powerOff("d"), .run(.replaceAuthority(.cluster), killedAfter: nil)]
    ),
    Story(
      "the replacement of the key for secrets is interrupted, and a machine is lost",
      "applied",
      three + [.run(.replaceSecretsKey, killedAfter: 3), .replace("c"), .up]
    ),
    Story(
      "a worker is lost, and certificates expire soon",
      "applied",
      three + workers + [.powerOff("d"), .pass(days: 300), .up]
    ),
    Story(
      "the only member is off while another host gets its role, and the other worker is left out",
      "a held it",
      [
        .roles("a", all), .roles("c", [.worker]), .up, .fill("c"), .roles("a", [.worker]),
        .roles("e", all), .powerOff("a"), .up,
      ]
    ),
    Story(
      "a host leaves after it was to found etcd with another",
      "restore the previous roles",
      [.roles("a", all), .roles("d", all), .upKilled(after: 3), .roles("d", []), .up]
    ),
  ]

  /// Each was found by random sequences.
  static let coincidences = [
    Story(
      "all certificates expire while one of two members leaves",
      "give a the role etcd",
      [
        .roles("a", all), .roles("d", all), .upWithPowerCut(at: 4), .pass(days: 199), .up,
        .roles("a", []), .pass(days: 193), .up,
      ]
    ),
    Story(
      "a member that leaves has expired after a power cut",
      "no route to host",
      [
        .roles("a", all), .roles("c", all), .up, .roles("c", []), .pass(days: 280),
        .upWithPowerCut(at: 1), .pass(days: 313),
      ]
    ),
    Story(
      "a control plane leaves after an earlier run has left the other one broken",
      "failed",
      [
        .roles("a", all), .roles("d", [.controlPlane, .worker]), .roles("b", [.etcd]), .up,
        .pass(days: 367), .roles("b", []), .roles("a", [.etcd, .worker]), .up,
      ]
    ),
    Story(
      "members that took no part in a restore have a majority of the previous cluster",
      "applied",
      three + [
        .powerOff("c"), .roles("b", []), .roles("c", [.worker]),
        .run(.restoreFrom("a", snapshot: false), killedAfter: nil), .roles("b", [.etcd]),
      ]
    ),
    Story(
      "a member gets another address before etcd knows that of the other",
      "no route to host",
      [
        .roles("c", all), .roles("a", [.etcd]), .up, .roles("e", [.worker]), .move("c"),
        .upWithPowerCut(at: 1), .move("a"),
      ]
    ),
    Story(
      "a host joins etcd while another has rejoined, but has no vote yet",
      "no route to host",
      three + [
        .roles("d", [.worker]), .up, .unmount("c"), .roles("d", [.etcd, .worker]),
        .upWithPowerCut(at: 3),
      ]
    ),
    Story(
      "a founder boots without its disk before it has joined again",
      "killed",
      three + [
        .unmount("b"), .roles("e", all), .upKilled(after: 1), .pass(days: 400), .powerOn("b"),
      ]
    ),
    Story(
      "all members get other addresses, except one that has no vote yet",
      "restore --from b",
      three + [
        .unmount("a"), .roles("e", all), .upWithCutConnection(at: 2), .move("b"), .move("c"),
        .powerOn("a"), .powerOn("b"), .powerOn("c"), .up,
      ]
    ),
    Story(
      "a member has data from before an interrupted restore",
      "killed",
      [
        .roles("b", all), .roles("e", [.worker]), .roles("c", [.etcd, .worker]),
        .roles("a", [.worker]), .up, .unmount("b"),
        .run(.restoreFrom("c", snapshot: false), killedAfter: 13),
      ]
    ),
    Story(
      "the disks of all members return after an interrupted restore",
      "killed",
      [
        .roles("a", all), .roles("d", [.etcd, .worker]), .roles("e", [.controlPlane, .worker]), .up,
        backUp, .unmount("d"), .unmount("a"), .run(.restoreBackup, killedAfter: 5),
      ]
    ),
    Story(
      "the host of a restore is replaced",
      "killed",
      three + [
        .roles("d", [.etcd, .worker]), .run(.restoreFrom("a", snapshot: false), killedAfter: 4),
        .replace("a"),
      ]
    ),
    Story(
      "the host with the snapshot of a restore is replaced",
      "killed",
      three + [
        .run(.saveSnapshots, killedAfter: nil),
        .run(.restoreFrom("a", snapshot: true), killedAfter: 2), .replace("a"),
      ]
    ),
    Story(
      "after up has finished a restore, a member loses its disk",
      "has no etcd data",
      [
        .roles("b", all), .roles("c", all), .up, .run(.saveSnapshots, killedAfter: nil),
        .roles("a", [.etcd, .worker]), .run(.restoreFrom("b", snapshot: true), killedAfter: 14),
        .up, .replace("a"), .run(.restoreFrom("a", snapshot: false), killedAfter: nil),
      ]
    ),
    Story(
      "somebody without the state directory runs up when only a full worker belongs to the cluster",
      "the keys of that cluster are not in",
      [
        .roles("a", all), .roles("e", [.worker]), .up, .fill("e"), .roles("a", []),
        .roles("b", all), .upByStranger,
      ]
    ),
    Story(
      "a restore is interrupted when etcd works again",
      "killed",
      [
        .roles("a", all), .roles("c", all), .up, .run(.saveSnapshots, killedAfter: nil),
        .roles("b", all), backUp, .run(.restoreFrom("a", snapshot: true), killedAfter: 15),
      ]
    ),
  ]

  private static let backUp = Step.run(.backUp, killedAfter: nil)

  static let restores = [
    Story(
      "a restore is repeated after up has finished it",
      "add --again",
      three + workers + [
        backUp, .powerOff("e"), .run(.restoreBackup, killedAfter: nil), .powerOn("e"), .up,
        .run(.restoreBackup, killedAfter: nil),
      ]
    ),
    Story(
      "a finished restore is repeated",
      "add --again",
      three + [backUp] + Array(repeating: .run(.restoreBackup, killedAfter: nil), count: 2)
    ),
    Story(
      "a finished restore from a snapshot is repeated after another run",
      "add --again",
      three + [
        .run(.saveSnapshots, killedAfter: nil),
        .run(.restoreFrom("a", snapshot: true), killedAfter: nil), .up,
        .run(.restoreFrom("a", snapshot: true), killedAfter: nil),
      ]
    ),
    Story(
      "a finished restore is repeated after another one was undone",
      "add --again",
      three + [
        backUp, .run(.restoreBackup, killedAfter: nil),
        .run(.again(.restoreBackup), killedAfter: 2), .run(.undoRestore, killedAfter: nil),
        .run(.restoreBackup, killedAfter: nil),
      ]
    ),
    Story(
      "a finished restore is repeated on purpose",
      "applied",
      three + [
        backUp, .run(.restoreBackup, killedAfter: nil),
        .run(.again(.restoreBackup), killedAfter: nil),
      ]
    ),
    Story(
      "a backup from before two new keys",
      "applied",
      three + [backUp] + Array(repeating: .run(.replaceSecretsKey, killedAfter: nil), count: 2)
        + [.run(.dryRun(.restoreBackup), killedAfter: nil), .run(.restoreBackup, killedAfter: nil)]
    ),
    Story(
      "a backup is newer than the spec's release",
      "has written the backup",
      three + [.minor(31), .up, backUp, .minor(30), .run(.restoreBackup, killedAfter: nil)]
    ),
    Story(
      "up meets a cluster that a restore has stopped",
      "kubewright restore --undo",
      three + [backUp, .run(.restoreBackup, killedAfter: 2), .up]
    ),
    Story(
      "an undo leaves nothing to repair",
      "unchanged",
      three + workers + [
        backUp, .run(.restoreBackup, killedAfter: 7), .run(.undoRestore, killedAfter: nil), .up,
      ]
    ),
    Story(
      "a CA is replaced while nodes work that a restore has forgotten",
      "these nodes would lose API access with the old CA: d, e",
      three + workers + [
        .run(.replaceAuthority(.cluster), killedAfter: 10), .roles("d", []), .roles("e", []),
        .run(.restoreFrom("c", snapshot: false), killedAfter: nil),
        .run(.replaceAuthority(.cluster), killedAfter: nil),
      ]
    ),
    Story(
      "all machines are lost",
      "applied",
      three + [backUp] + ["a", "b", "c"].map(Step.replace)
        + [.run(.restoreBackup, killedAfter: nil)]
    ),
    Story(
      "only the backup is left",
      "applied",
      three + [backUp] + ["a", "b", "c"].map(Step.replace) + [.restoreElsewhere(killedAfter: nil)]
    ),
    Story(
      "etcd's disk is not mounted after a restore",
      "no host with the role etcd holds",
      [
        .roles("a", all), .up, backUp, .run(.restoreBackup, killedAfter: nil), .unmount("a"), .up,
      ]
    ),
    Story(
      "etcd's disk is not mounted after an interrupted restore",
      "killed",
      [
        .roles("a", all), .roles("e", [.controlPlane, .worker]), .up, backUp,
        .roles("d", [.etcd, .worker]), .replace("a"), .roles("b", [.etcd]),
        .restoreElsewhere(killedAfter: 10), .unmount("a"),
      ]
    ),
    Story(
      "a restore on running machines is interrupted, and runs again",
      "applied",
      three + workers + [
        backUp, .run(.restoreBackup, killedAfter: 8), .run(.restoreBackup, killedAfter: nil),
      ]
    ),
    Story(
      "one member survives, and its restore is interrupted",
      "applied",
      three + [
        .replace("b"), .replace("c"), .run(.restoreFrom("a", snapshot: false), killedAfter: 4),
        .run(.restoreFrom("a", snapshot: false), killedAfter: nil),
      ]
    ),
    Story(
      "a snapshot on a host replaces newer data",
      "applied",
      three + [
        .run(.saveSnapshots, killedAfter: nil), .minor(31), .up,
        .run(.restoreFrom("b", snapshot: true), killedAfter: nil),
      ]
    ),
    Story(
      "a restore refuses, and a host that has left the spec still leaves the cluster",
      "applied",
      three + workers + [
        .roles("d", []), .run(.restoreFrom("e", snapshot: false), killedAfter: nil), .up,
      ]
    ),
    Story(
      "all members get other addresses",
      "restore --from a",
      three + ["a", "b", "c"].map(Step.move) + [.up]
    ),
  ]

  @Test(arguments: stories + coincidences + restores) func knownDangersAreSurvived(_ story: Story)
    async
  {
    let result = await Simulation.run(story.steps)
    #expect(result.violations.isEmpty, "\(result.log.joined(separator: "\n"))")
    let runs = story.steps.count(where: \.runsUp)
    #expect(result.log[runs - 1].contains(story.end), "\(result.log[runs - 1])")
  }

  /// Even and odd seeds differ, so a share has both.
  @Test(arguments: Share.ofThisRun.of([UInt64(1), 3, 2, 4, 5, 7]))
  func randomSequencesBreakNoInvariant(seed: UInt64) async {
    for finding in await Simulation.explore(seed: seed).findings { Issue.record("\(finding)") }
  }
}
