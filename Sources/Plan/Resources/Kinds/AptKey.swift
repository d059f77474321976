// SPDX-License-Identifier: Apache-2.0

package import Values

/// The signing key of an apt repository, which the host downloads using apt's proxy settings.
///
/// This resource does not verify the key, so the apt source that uses it must pin its fingerprint.
package struct AptKey: Sendable, Equatable {
  package var path: String
  package var url: String
  package var reason: String

  package init(path: String, url: String, reason: String) {
    self.path = path
    self.url = url
    self.reason = reason
  }
}

extension AptKey: HostResource {
  /// The manifest lists the key as a file, so that a key from the spec can replace it.
  package static let kind = File.kind
  package static let functions = [
    ManagedPath.functions, Shell.library(PackageResources.apt_keys_sh),
  ]

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var prior: PriorState { .path(path) }
  package var fingerprint: Digest { Digest(of: url) }
  package var manifestFields: [String] { ["url=\(url)"] }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.stat(label, path)
  }

  /// Plans a download if the key is missing or its URL has changed.
  ///
  /// Each minor version has its own URL, so an upgrade also picks up an extended expiry date.
  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard observed.exists else { return change(.create, "download \(url)") }
    return context.entry?["url"] == url ? nil : change(.update, "download \(url)")
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let file = ManagedPath(path)
    return file.fresh + "download_key \(Shell.command([url, path])) || return 1\n"
      + file.place(mode: 0o644, owner: "root", group: "root")
  }

  package static func removal(of entry: ManifestEntry) -> String { File.removal(of: entry) }
}
