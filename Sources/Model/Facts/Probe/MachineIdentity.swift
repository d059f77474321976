// SPDX-License-Identifier: Apache-2.0

import Values

/// The ID and the host name that a machine gets when it joins a cluster.
///
/// The identity survives reboots and address changes, but not a reset or a new disk. A cloned disk
/// has the same identity.
package struct MachineIdentity: Sendable, Equatable, Codable {
  /// Hexadecimal digits.
  package let id: String
  package let host: String

  package init(id: String, host: String) {
    self.id = id
    self.host = host
  }

  /// Parses `ID HOST`; nil for a damaged file, which `up` rewrites.
  init?(_ line: String) {
    let words: [Substring] = line.split(separator: " ")
    guard words.count == 2, words[0].allSatisfy({ "0123456789abcdef".contains($0) }) else {
      return nil
    }
    self.init(id: String(words[0]), host: String(words[1]))
  }
}

extension HostFacts {
  /// Returns the identity that the machine has once `up` has run for it as `host`.
  ///
  /// A new ID derives from the kernel's boot ID, so it is random but the same in all plans of a
  /// run.
  package func identity(as host: String) -> MachineIdentity {
    let id: String = identity?.id ?? Digest(of: "\(bootID ?? "") \(machineID) \(host)").short
    return MachineIdentity(id: id, host: host)
  }

  /// Whether two probes of one run have reached the same running system.
  package func isSameSystem(as other: HostFacts) -> Bool {
    bootID == other.bootID && machineID == other.machineID
  }
}
