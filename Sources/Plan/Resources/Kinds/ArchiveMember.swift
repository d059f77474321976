// SPDX-License-Identifier: Apache-2.0

package import Values

/// The location of a binary inside a published archive.
///
/// Download sites publish the digest of an archive, but not of the files in it. A host therefore
/// verifies the archive and records the digest of each member that it unpacks. A recorded digest is
/// trusted only for the host that reported it.
package struct ArchiveMember: Sendable, Equatable, Codable {
  package let archive: Digest
  package let path: String
  package let architecture: Architecture
  /// Whether the operator's machine has unpacked the member itself, and so knows its digest.
  ///
  /// If not, `Binary.digest` is the digest that the host reported. Until the host reports one,
  /// `key` serves as a placeholder.
  package var isKnown: Bool

  package init(archive: Digest, path: String, architecture: Architecture, isKnown: Bool) {
    self.archive = archive
    self.path = path
    self.architecture = architecture
    self.isKnown = isKnown
  }

  /// Identifies the member without its contents.
  package var key: Digest { Digest(of: "\(archive)\0\(path)") }

  /// The file in which transfers.sh records the unpacked member's digest on the host.
  var record: String { "\(HostScript.stateDirectory)/seals/member-\(key)" }
}

extension Binary {
  /// Whether the operator's machine knows the digest, which can then be trusted for every host.
  package var isKnown: Bool { member?.isKnown ?? true }

  /// Returns the binary with a digest that a plan can compare with the host's file.
  ///
  /// If the operator's machine does not know the digest, the one recorded by the host is used, but
  /// only to confirm that nothing has to change. If a file exists and the record does not confirm
  /// that, the result is nil, and the operator's machine must unpack the archive.
  package func comparable(with observed: Observation?) -> Binary? {
    guard !isKnown, let observed, observed.exists else { return self }
    guard let recorded = observed["member.seal"].flatMap({ Digest(hex: $0) }) else { return nil }
    var binary = self
    binary.digest = recorded
    let context = PlanContext(changed: [], fingerprints: [:])
    return binary.change(from: observed, in: context) == nil ? binary : nil
  }

  /// Returns the binary with its real digest and size, copied from the same archive member in
  /// `unpacked`.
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
