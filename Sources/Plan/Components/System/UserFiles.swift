// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values

/// The contents of the files that a spec names for its hosts (`ClusterSpec.namedFiles`).
package struct UserFiles: Sendable, Equatable {
  private var contents: [String: Sensitive]
  /// The plaintext of the encrypted files.
  private var decrypted: [String: Sensitive]
  private let findings = Memo<Source, Finding>()

  private struct Source: Hashable, Sendable {
    let path: String?
    let text: String?
  }

  /// What a search of a file has found.
  private struct Finding: Sendable {
    let hasKey: Bool
    /// Whether SOPS has encrypted it; it then reveals no password.
    let isSealed: Bool
    let hasCredential: Bool
  }

  /// `contents` is keyed by the paths in the spec.
  package init(_ contents: [String: [UInt8]] = [:], decrypted: [String: [UInt8]] = [:]) {
    self.contents = contents.mapValues { Sensitive($0) }
    self.decrypted = decrypted.mapValues { Sensitive($0) }
  }

  package func isEncrypted(_ path: String?) -> Bool { path.flatMap { decrypted[$0] } != nil }

  /// - Throws: `Failure` (`internalError`) if the file was not read.
  package func bytes(of path: String) throws -> [UInt8] {
    try decrypted[path]?.reveal() ?? stored(path)
  }

  private func stored(_ path: String) throws -> [UInt8] {
    guard let found = contents[path] else { throw Failure(.internalError, "\(path) was not read") }
    return found.reveal()
  }

  /// Returns the contents of a file for a host, and whether they are a secret.
  func contents(of file: HostFileSpec) throws -> (bytes: [UInt8], isSecret: Bool) {
    if file.decrypts, let path = file.from, let text = decrypted[path] {
      return (text.reveal(), true)
    }
    let bytes = try file.from.map(stored) ?? Array((file.content ?? "").utf8)
    return (bytes, file.isSecret || finding(in: file, bytes).hasKey)
  }

  /// Whether the `bytes` of a file seem to hold a credential, or are one of the `passwords`.
  func looksSecret(_ file: HostFileSpec, _ bytes: [UInt8], passwords: [String]) -> Bool {
    let found: Finding = finding(in: file, bytes)
    return !found.isSealed && (found.hasCredential || file.from.map(passwords.contains) == true)
  }

  private func finding(in file: HostFileSpec, _ bytes: [UInt8]) -> Finding {
    findings.result(for: Source(path: file.from, text: file.content)) {
      Finding(
        hasKey: bytes.firstRange(of: "PRIVATE KEY".utf8) != nil,
        isSealed: SOPSFormat(of: String(decoding: bytes, as: UTF8.self)) != nil,
        hasCredential: Redactor.findsCredential(in: bytes)
      )
    }
  }

  /// Returns the digest of the file on this machine, if the host gets it decrypted.
  func encryptedDigest(of file: HostFileSpec) throws -> Digest? {
    guard file.decrypts, let path = file.from, isEncrypted(path) else { return nil }
    return Digest(of: try stored(path))
  }

  /// Returns the host with the text of its files, for a spec in user data.
  /// - Throws: `Failure` (`invalidInput`) for a secret, and for a file that is not text.
  package func inlined(in host: HostSpec) throws -> HostSpec {
    var inlined = host
    inlined.system.files = try host.system.files.map { file in
      let (bytes, isSecret) = try contents(of: file)
      guard !isSecret, !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self)
      else {
        throw Failure(
          .invalidInput,
          host: host.name,
          "user data cannot hold the file \(file.path)",
          why: isSecret
            ? "it is a secret, and every process on the instance can read its user data"
            : "it is not text",
          remedy: "remove it from \(host.source(of: ["system", "files"])), or bring this host up "
            + "over SSH"
        )
      }
      return HostFileSpec(path: file.path, content: text, mode: file.mode)
    }
    return inlined
  }
}
