// SPDX-License-Identifier: Apache-2.0

package import Values

/// The packages that the host's package manager must not autoremove.
///
/// Package managers remove a package that was installed as a dependency once nothing depends on it.
/// So Kubewright marks all packages that the cluster needs as manually installed, including those
/// that were there before. `reset` leaves the marks, which have no other effect.
package struct ManualPackageMarks: Sendable, Equatable {
  package var manager: String
  /// The packages as `NAME/PROGRAM`, or as `NAME/-` if no particular command is needed.
  ///
  /// The command is listed because a package with another name may provide it.
  package var packages: [String]

  /// Returns nil if there are no packages.
  package init?(_ packages: [Package]) {
    guard let manager = packages.first?.manager else { return nil }
    self.manager = manager
    self.packages = packages.map { "\($0.name)/\($0.binary ?? "-")" }
  }

  private var list: String { packages.joined(separator: " ") }
}

extension ManualPackageMarks: HostResource {
  package static let kind = "kept-packages"
  package static let functions = Package.functions

  package var id: ResourceID { ResourceID(kind: Self.kind, name: manager) }
  package var reason: String {
    "The package manager must not remove what the cluster needs, such as with `autoremove`."
  }
  /// No unit depends on the marks.
  package var fingerprint: Digest { Digest(of: manager) }
  package var manifestFields: [String] { isApt ? [] : packages.map { "package=\($0)" } }

  private var isApt: Bool { manager == "apt" }

  /// Checks which packages are marked as automatically installed, on apt hosts only.
  ///
  /// dnf takes half a second to report its marks, so they are never read there. They are set once
  /// whenever the package list changes.
  package func observe(as label: String, in script: inout ObservationScript) {
    guard isApt else { return }
    script.add([label, list], to: "automatic_packages", definedBy: Package.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard isApt else {
      return context.entry == nil ? change(.create, "mark as installed by hand") : nil
    }
    return observed["value"].map {
      change(.update, "mark as installed by hand: \(TerminalText.escape($0))")
    }
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "keep_\(isApt ? "deb" : "rpm") \(Shell.command([manager, list])) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String { "return 0\n" }
}
