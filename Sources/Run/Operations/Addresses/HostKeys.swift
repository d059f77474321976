// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Transport
import Values

/// Pins the SSH host keys of the hosts with `ssh.hostKey: accept-new`.
///
/// It writes nothing: a run records the keys with its hosts, after the user has agreed to the plan.
struct HostKeys: Sendable {
  private(set) var spec: ClusterSpec
  /// The fingerprint of each key that is trusted for the first time, by host name.
  private(set) var trusted: [String: String] = [:]
  /// The cluster's hosts whose keys are not recorded yet, and exist only in an operator's
  /// known_hosts.
  private var unrecorded: [String] = []

  /// Loads the recorded host keys.
  init(of spec: ClusterSpec, state: StateDirectory) throws {
    self.spec = spec
    guard !newHosts.isEmpty else { return }
    let record: StateRecord = try state.read()
    for (index, host) in spec.hosts.enumerated() where host.ssh?.trustsFirstKey == true {
      self.spec.hosts[index].ssh?.hostKey = record.hostKey(of: host)
      if record.hosts.contains(where: {
        $0.name == host.name && $0.hasLogin(of: host) && $0.ssh.hostKey == nil
      }) {
        unrecorded.append(host.name)
      }
    }
  }

  private var newHosts: [String] {
    spec.hosts.filter { $0.ssh?.trustsFirstKey == true }.map(\.name)
  }

  /// Fetches the host keys that are not recorded yet.
  ///
  /// An unreachable host is ignored here; the error is reported when the run first uses that host.
  mutating func askNewHosts(in fleet: Fleet) async throws {
    let answers: Fleet.Outcomes<String?> = try await fleet.each(of: newHosts + unrecorded) {
      member in
      guard let ssh = member.transport as? OpenSSHTransport else { return nil }
      if let key = try await ssh.pinnedHostKey() { return key }
      return try await ssh.verifiedHostKey()
    }
    for (index, host) in spec.hosts.enumerated() {
      guard case .success(let key?)? = answers[host.name] else { continue }
      spec.hosts[index].ssh?.hostKey = key
      if !unrecorded.contains(host.name) {
        trusted[host.name] = HostKeyRule.fingerprint(ofKey: key)
      }
    }
  }
}
