// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The plan for the members of open groups and for the machines that have announced themselves.
package struct OpenGroupPlan: Sendable, Equatable {
  /// The machines to set up, including members whose join was interrupted.
  package var joining: [HostSpec] = []
  /// Why each member is removed, by name.
  package var removals: [String: String] = [:]
  /// The fault of each broken member that is in `joining`, or in `removals` although it still runs.
  package var faults: [String: String] = [:]
  package var notes: [MachineNote] = []
  /// The titles of the announcements to keep, because their members may have swapped addresses.
  ///
  /// Such members can only move together, but they announce themselves at different times.
  package var waiting: [String] = []

  package init() {}

  package var changesMembers: Bool { !joining.isEmpty || !removals.isEmpty }

  package var lines: [String] {
    joining.map {
      "\($0.name) at \($0.nodeIP) waits to join the group \($0.membership?.group ?? "")"
    }
      + removals.sorted { $0.key < $1.key }.map { "\($0.key) leaves its group: \($0.value)" }
  }
}

/// Why a machine is not admitted, or a member is not removed.
package struct MachineNote: Sendable, Equatable, Codable {
  package enum Kind: String, Sendable, Codable {
    case refused
    /// The machine failed to join and is not retried for some minutes.
    case failed
    /// The member is gone and must be removed manually.
    case held
  }

  package let kind: Kind
  package let machine: String
  package let reason: String
  /// In seconds since 1970.
  package let time: Int64
  /// The seconds for which a machine is not tried again.
  private var pause: Int64?
  /// Tells the machine that has failed from a new machine with the same name and address.
  private var hostKey: String?

  package init(_ kind: Kind, _ machine: String, _ reason: String, at time: Timestamp) {
    self.kind = kind
    self.machine = machine
    self.reason = String(reason.prefix(600))
    self.time = time.seconds
  }

  /// Each failure doubles the pause, because other machines wait while one is tried.
  package init(
    failed machine: String,
    hostKey: String?,
    _ reason: String,
    after notes: [Self],
    at time: Timestamp
  ) {
    self.init(.failed, machine, reason, at: time)
    self.hostKey = hostKey
    pause = nextPause(after: notes, within: 300...6 * 3600)
  }

  /// Keeps a member that was removed for a lasting fault from joining again for a day.
  package init(retired machine: String, hostKey: String?, _ fault: String, at time: Timestamp) {
    self.init(.failed, machine, "it was removed, because it stayed broken: \(fault)", at: time)
    self.hostKey = hostKey
    pause = 86_400
  }

  /// Refuses a machine that does not answer, and pauses it, because each login takes a timeout.
  ///
  /// The first pause ends before the next announcement, since the machine may still be booting.
  init(silent machine: JoinAnnouncement, _ reason: String, after notes: [Self], at time: Timestamp)
  {
    self.init(.refused, machine.title, reason, at: time)
    hostKey = machine.hostKey
    pause = nextPause(after: notes, within: 15...300)
  }

  /// Returns twice the pause of the machine's previous note of this kind.
  private func nextPause(after notes: [Self], within range: ClosedRange<Int64>) -> Int64 {
    let previous: Self? = notes.first {
      $0.kind == kind && $0.machine == machine && $0.hostKey == hostKey
    }
    return max(range.lowerBound, 2 * min(previous?.pause ?? 0, range.upperBound / 2))
  }

  package func pauses(_ announced: JoinAnnouncement, at now: Timestamp) -> Bool {
    machine == announced.title && hostKey == announced.hostKey && now.seconds - time < pause ?? 0
  }

  package func isRecent(at now: Timestamp) -> Bool { now.seconds - time - (pause ?? 0) < 1800 }

  package var text: String {
    switch kind {
    case .refused: "the machine \(machine) was refused: \(reason)"
    case .failed: "the machine \(machine) could not join: \(reason)"
    case .held: "the member \(machine) is silent, but stays in the cluster: \(reason)"
    }
  }
}
