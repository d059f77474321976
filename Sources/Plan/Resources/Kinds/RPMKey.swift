// SPDX-License-Identifier: Apache-2.0

package import Values

/// The signing key of a repository in rpm's key ring; a host has at most one such resource.
///
/// rpm trusts each key for all repositories. So a key is removed when another one replaces it, and
/// at `reset`, unless the host had it before.
package struct RPMKey: Sendable, Equatable {
  package var name: String
  package var url: String
  /// The OpenPGP fingerprint of the only key to take from `url`; nil to take any.
  package var signer: String?
  package var fingerprint: Digest
  package var reason: String

  /// Where a host keeps the key of `signer`, for the package manager.
  package static let verified: String = "file://\(seal).asc"

  /// `text` is the key if `url` names a file that Kubewright writes.
  package init(name: String, url: String, text: String?, signer: String? = nil, reason: String) {
    self.name = name
    self.url = url
    self.signer = signer
    fingerprint = Digest(of: text ?? url + (signer ?? ""))
    self.reason = reason
  }
}

extension RPMKey: HostResource {
  package static let kind: String = "rpm-key"
  package static let functions: [String] =
    Package.functions + [Shell.library(PackageResources.rpm_keys_sh)]

  private static let seal: String = "\(HostScript.stateDirectory)/seals/rpm-key"
  private static let observing: String = Shell.library(PackageResources.observe_seals_sh)

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, Self.seal], to: "text_seals", definedBy: Self.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard let present = observed["seal"] else { return change(.create, "import") }
    return present == fingerprint.hex ? nil : change(.update, "replace the former key")
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let download: String? = signer.map {
      "download_signer \(Shell.command([url, $0, "\(Self.seal).asc"])) || return 1\n"
    }
    let source: String = signer == nil ? url : Self.verified
    return (download ?? "")
      + "rm -f \(Shell.quote(Self.seal)) && trust_key \(Shell.quote(source)) || return 1\n"
      + "echo \(fingerprint.hex) >|\(Shell.quote(Self.seal)) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    "forget_keys && rm -f \(Shell.command([seal, "\(seal).asc"])) || return 1\n"
  }
}
