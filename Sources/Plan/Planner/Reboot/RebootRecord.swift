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

  /// Returns the record that follows `previous`; nil if no host is left.
  package init?(_ request: RebootRequest, pending: [String], after previous: Self?) {
    guard !pending.isEmpty else { return nil }
    self.request = request
    self.pending = pending
    boots = (previous?.continued(by: request)?.boots ?? [:]).filter { pending.contains($0.key) }
  }

  /// Returns nil for a different request, which starts from the beginning.
  package func continued(by request: RebootRequest) -> Self? {
    request == self.request ? self : nil
  }
}
