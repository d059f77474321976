// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// The faults of members that answer, and how often the service has tried to repair each member.
package struct MemberRepairs: Sendable, Equatable, Codable {
  /// The times are seconds since 1970.
  private struct Entry: Sendable, Equatable, Codable {
    /// Why renewals skip the member.
    var fault: String?
    var since: Int64?
    /// The attempts of the last day.
    var attempts: [Int64] = []
  }

  private var entries: [String: Entry] = [:]

  package init() {}

  /// A successor with the same name does not inherit the attempts.
  private static func key(_ member: HostSpec) -> String {
    "\(member.name) \(Digest(of: member.ssh?.hostKey ?? "").short)"
  }

  private subscript(member: HostSpec) -> Entry {
    get { entries[Self.key(member)] ?? Entry() }
    set { entries[Self.key(member)] = newValue == Entry() ? nil : newValue }
  }

  /// Records why a renewal has skipped members, by name, and forgets all other faults and machines.
  package mutating func note(skipped: [String: String], of members: [HostSpec], at now: Timestamp) {
    let previous: Self = self
    entries = [:]
    for member in members {
      let fault: String? = skipped[member.name].map { String($0.prefix(300)) }
      self[member] = Entry(
        fault: fault,
        since: fault == nil ? nil : previous[member].since ?? now.seconds,
        attempts: previous.attempts(on: member, at: now)
      )
    }
  }

  package mutating func noteAttempt(on member: HostSpec, at now: Timestamp) {
    self[member].attempts = attempts(on: member, at: now) + [now.seconds]
  }

  package mutating func noteSetup(of member: HostSpec) {
    self[member] = Entry(attempts: self[member].attempts)
  }

  private func attempts(on member: HostSpec, at now: Timestamp) -> [Int64] {
    self[member].attempts.filter { now.seconds - $0 < 86_400 }
  }

  /// Returns the member's fault and its beginning; nil if the member is sound.
  func fault(of member: HostSpec, _ node: MemberNode) -> (text: String, since: Int64)? {
    if let since = node.unreadySince { return ("its node is not Ready", since.seconds) }
    let entry: Entry = self[member]
    return entry.since.map { (entry.fault ?? "", $0) }
  }

  /// Whether the last attempt has had an hour to take effect.
  func mayTry(_ member: HostSpec, at now: Timestamp) -> Bool {
    self[member].attempts.allSatisfy { now.seconds - $0 >= 3600 }
  }

  func isExhausted(for member: HostSpec, at now: Timestamp) -> Bool {
    attempts(on: member, at: now).count >= 2
  }
}
