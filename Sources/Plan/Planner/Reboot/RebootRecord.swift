// SPDX-License-Identifier: Apache-2.0

/// The options of `kubewright reboot`.
package struct RebootRequest: Sendable, Equatable, Codable {
  /// Sorted; empty for all hosts.
  package let hosts: [String]
  package let isIfNeeded: Bool
  package let updates: Bool

  package init(hosts: [String] = [], isIfNeeded: Bool = false, updates: Bool = false) {
    self.hosts = Set(hosts).sorted()
    self.isIfNeeded = isIfNeeded
    self.updates = updates
  }

  package var command: String {
    let flags = (isIfNeeded ? ["--if-needed"] : []) + (updates ? ["--update"] : [])
    return (["kubewright reboot"] + hosts + flags).joined(separator: " ")
  }
}

/// The progress of an unfinished `kubewright reboot`.
package struct RebootRecord: Sendable, Equatable, Codable {
  package let request: RebootRequest
  /// The hosts that are not finished.
  package let pending: [String]
  /// The boot ID that each pending host had when it was told to reboot.
  package var boots: [String: String]
  /// The boot ID that each pending host had when the run began; nil in earlier records.
  private let firstBoots: [String: String]?

  /// Returns the record that follows `previous`; nil if no host is left.
  ///
  /// `present` has the hosts' current boot IDs.
  package init?(
    _ request: RebootRequest,
    pending: [String],
    after previous: Self?,
    present: [String: String] = [:]
  ) {
    guard !pending.isEmpty else { return nil }
    self.request = request
    self.pending = pending
    let continued: Self? = previous?.continued(by: request)
    boots = (continued?.boots ?? [:]).filter { pending.contains($0.key) }
    firstBoots = present.merging(continued?.firstBoots ?? [:]) { $1 }.filter {
      pending.contains($0.key)
    }
  }

  /// Returns the record without the hosts that have booted since, by whatever means.
  ///
  /// `present` has the boot IDs of healthy hosts. A host whose update is still due stays pending.
  package func without(booted present: [String: String]) -> Self? {
    let rest: [String] = pending.filter { host in
      guard let now = present[host],
        let before = boots[host] ?? (request.updates ? nil : firstBoots?[host])
      else { return true }
      return now == before
    }
    return rest == pending ? self : Self(request, pending: rest, after: self)
  }

  /// Returns nil for a different request, which starts from the beginning.
  package func continued(by request: RebootRequest) -> Self? {
    request == self.request ? self : nil
  }
}
