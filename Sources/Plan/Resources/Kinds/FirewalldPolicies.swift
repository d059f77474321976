// SPDX-License-Identifier: Apache-2.0

package import Values

/// Kubewright's policies in the running firewalld; `File`s install the policies' files first.
///
/// firewalld reads these files when it reloads. A digest of the loaded policies shows later whether
/// somebody changed or removed one.
package struct FirewalldPolicies: Sendable, Equatable {
  package var names: [String]
  package var reason: String

  package init(names: [String], reason: String) {
    self.names = names
    self.reason = reason
  }
}

extension FirewalldPolicies: HostResource {
  package static let kind = "firewalld"

  /// The directory with the administrator's policies.
  package static let directory = "/etc/firewalld/policies"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: "policies") }
  package var fingerprint: Digest { Digest(of: names.joined(separator: "\0")) }
  package var manifestFields: [String] { names.map { "policy=\($0)" } }

  private static let seal = "\(HostScript.stateDirectory)/seals/firewalld"

  private var files: [ResourceID] {
    names.map { ResourceID(kind: File.kind, name: "\(Self.directory)/\($0).xml") }
  }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add(
      [label, Self.seal, names.joined(separator: " ")],
      to: "policies_held",
      definedBy: Self.observing
    )
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let isHeld = observed["value"] == "held"
    guard context.entry != nil else {
      return change(.create, "reload firewalld to load \(names.joined(separator: ", "))")
    }
    if files.contains(where: context.changed.contains) {
      return change(.reload, "its policy files changed")
    }
    return isHeld ? nil : change(.reload, "the loaded policies differ from their files")
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "reload_firewalld || return 1\n"
      + "seal_policies \(Shell.command([Self.seal] + names)) || return 1\n"
  }

  /// Removes the files first, so that firewalld drops the policies when it reloads.
  package static func removal(of entry: ManifestEntry) -> String {
    let files = entry.values("policy").map { "\(directory)/\($0).xml" }
    return "rm -f \(Shell.command(files + [seal])) || return 1\n"
      + "[ \"$(systemctl is-active firewalld.service 2>/dev/null)\" != active ] || reload_firewalld "
      + "|| return 1\n"
  }

  private static let observing = Shell.library(PackageResources.observe_firewalld_policies_sh)

  package static let functions = [
    observing,
    Shell.library(PackageResources.firewalld_policies_sh),
  ]
}
