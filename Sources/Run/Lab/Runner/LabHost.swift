// SPDX-License-Identifier: Apache-2.0

package import Values

/// How to log in to a host of a running lab.
package struct LabHost: Sendable, Equatable {
  package var name: String
  package var address: IPAddress
  package var user: String
  /// The absolute path of the private key that logs in.
  package var identityFile: String
  /// The absolute path of the known_hosts file that holds the lab's host keys.
  package var knownHostsFile: String
  /// The host's public key, `ssh-ed25519 AAAA…`.
  package var hostKey: String
}

/// The state of a host of a topology.
package struct LabHostStatus: Sendable, Equatable, Encodable {
  package enum State: String, Sendable, Encodable {
    /// Its sshd answers.
    case running
    /// Its init runs, but its sshd does not answer: it is booting or shutting down.
    case starting
    /// The host has files, but no process.
    case stopped
    /// The host was never started, or the lab was removed.
    case absent
  }

  package var name: String
  package var address: IPAddress
  package var state: State
  /// Seconds since its init started; nil if it is not running.
  package var uptime: Int?
  /// The interfaces whose cables are cut.
  package var cut: [String]
}
