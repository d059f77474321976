// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
package import PKI
import Resources
package import Values

/// Checks that the hosts trust the CAs of this state directory.
///
/// An old copy of the directory, or an old backup, has only the CA from before `certs rotate-ca`.
/// `up` would reinstall that CA, and hosts and pods would reject each other.
package enum TrustedAuthority {
  private static let authorities: [(key: AuthorityName, value: String)] =
    ServerTrust.authorityFiles.sorted { $0.value < $1.value }
  private static let separator: String = "end-of-file"

  /// Returns an error if no host of the cluster trusts the CAs in this state directory.
  ///
  /// A different CA file on only some hosts is drift, which `up` repairs. It also replaces expired
  /// CAs.
  static func fault(
    of hosts: [HostState],
    _ manifests: [String: [ManifestEntry]],
    now: Date = Date()
  ) -> Failure? {
    authorities.compactMap { name, path -> Failure? in
      let file = ResourceID(kind: File.kind, name: path)
      return host(withNewer: file, hosts, manifests, now).map { outdated(name, on: $0) }
    }.first
  }

  private static func host(
    withNewer file: ResourceID,
    _ hosts: [HostState],
    _ manifests: [String: [ManifestEntry]],
    _ now: Date
  ) -> String? {
    var first: String?
    for host in hosts where manifests[host.host]?.contains(where: { $0.id == file }) == true {
      // A renewal reads the file only on control planes.
      guard host.desired.contains(where: { $0.resource.id == file }) else { continue }
      // A file's contents are read only if they differ from the desired ones, so nil is no
      // conflict.
      guard let present = host.observed[file]?.content else { return nil }
      let wanted = host.desired.lazy.compactMap { item -> [UInt8]? in
        if case .file(let own) = item.resource, own.id == file { return own.bytes }
        return nil
      }.first
      guard let wanted, isNewer(certificates(present), than: certificates(wanted), now) else {
        return nil
      }
      first = first ?? host.host
    }
    return first
  }

  /// The script that prints the CA files for `fault(ofFiles:)`.
  package static let script: String =
    authorities.map { "head -c 65536 \($0.value) || :\necho \(separator)\n" }.joined()

  /// Runs the same check on the files of the control planes, by host name.
  package static func fault(ofFiles outputs: [String: String], wanted: PKIBundle) -> Failure? {
    for (index, name) in authorities.map(\.key).enumerated() {
      let own: Set<String> = certificates(Array(wanted.authority(name).utf8))
      let areNewer: Bool = outputs.values.allSatisfy { output in
        let files: [Substring] = output.split(
          separator: separator,
          omittingEmptySubsequences: false
        )
        return index < files.count
          && isNewer(certificates(Array(files[index].utf8)), than: own, Date())
      }
      if areNewer { return outputs.keys.min().map { outdated(name, on: $0) } }
    }
    return nil
  }

  private static func outdated(_ name: AuthorityName, on host: String) -> Failure {
    Failure(
      .state,
      host: host,
      "trusts a newer CA than this state directory has",
      why: "somebody has replaced the \(name.rawValue) CA since",
      remedy: "use the newest state directory, or move this directory aside first\n  "
        + MissingKeys.remedy
    )
  }

  /// Whether `present` has unexpired certificates, none of them older than `wanted`.
  ///
  /// An older certificate shows that the host is outdated, and `up` repairs it.
  private static func isNewer(_ present: Set<String>, than wanted: Set<String>, _ now: Date) -> Bool
  {
    func facts(_ texts: Set<String>) -> [CertificateFacts] {
      texts.compactMap { CertificateFacts(pem: Array($0.utf8)) }
    }
    let living = facts(present).filter { $0.notAfter > now }
    guard !living.isEmpty, present.isDisjoint(with: wanted),
      let newest = facts(wanted).map(\.notBefore).max()
    else { return false }
    return living.allSatisfy { $0.notBefore >= newest }
  }

  /// Returns the certificates in a PEM file, ignoring any comments before them.
  static func certificates(_ text: [UInt8]) -> Set<String> {
    TrustBundle(text).certificates
  }
}
