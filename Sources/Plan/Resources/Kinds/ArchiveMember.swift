// SPDX-License-Identifier: Apache-2.0

package import Values

/// The place of a binary in a published archive.
///
/// No site publishes the digests of an archive's members. A host verifies the archive, and records
/// the digest of each member that it unpacks. That digest counts for this host only.
package struct ArchiveMember: Sendable, Equatable, Codable {
  package let archive: Digest
  package let path: String
  package let architecture: Architecture
  /// Whether the operator's machine has unpacked the member itself.
  ///
  /// If not, the binary's digest is the one that its host has reported, and `key` before that.
  package var isKnown: Bool

  package init(archive: Digest, path: String, architecture: Architecture, isKnown: Bool) {
    self.archive = archive
    self.path = path
    self.architecture = architecture
    self.isKnown = isKnown
  }

  /// Identifies the member without its contents.
  package var key: Digest { Digest(of: "\(archive)\0\(path)") }

  /// The host's record; transfers.sh writes it.
  var record: String { "\(HostScript.stateDirectory)/seals/member-\(key)" }
}

extension Binary {
  /// Whether the operator's machine knows the digest, so that it counts for every host.
  package var isKnown: Bool { member?.isKnown ?? true }

  /// Returns the binary as a plan can compare it with the host's file.
  ///
  /// The host's record can only show that nothing has to change. For any other file at the path, the
  /// result is nil, and the operator's machine must unpack the archive.
  package func comparable(with observed: Observation?) -> Binary? {
    guard !isKnown, let observed, observed.exists else { return self }
    guard let recorded = observed["member.seal"].flatMap({ Digest(hex: $0) }) else { return nil }
    var binary = self
    binary.digest = recorded
    let context = PlanContext(changed: [], fingerprints: [:])
    return binary.change(from: observed, in: context) == nil ? binary : nil
  }

  /// Returns the binary with the digest and size that the same member has among `unpacked`.
  package func resolved(by unpacked: [Binary]) -> Binary {
    guard !isKnown, let key = member?.key,
      let other = unpacked.first(where: { $0.member?.key == key })
    else { return self }
    var binary = self
    binary.digest = other.digest
    binary.size = other.size
    binary.member = other.member
    return binary
  }
}
