// SPDX-License-Identifier: Apache-2.0

package import Values

/// The programs that a service calls, and that packages of the host provide.
///
/// A program counts as lost only if an installed package owns it, so the list may name programs
/// that this host does not use. The repair reinstalls that package.
package struct PackagedPrograms: Sendable, Equatable {
  /// The service.
  package var name: String
  package var manager: String
  /// Names in PATH, or absolute paths; without spaces.
  package var programs: [String]
  package var reason: String

  package init(name: String, manager: String, programs: [String], reason: String) {
    self.name = name
    self.manager = manager
    self.programs = programs
    self.reason = reason
  }

  private var list: String { programs.joined(separator: " ") }
}

extension PackagedPrograms: HostResource {
  package static let kind: String = "programs"
  package static let functions: [String] = Package.functions + [RequiredBinary.observing]

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
  package var fingerprint: Digest { Digest(of: name) }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, list], to: "packaged_programs", definedBy: RequiredBinary.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    observed["value"].map {
      change(.update, "reinstall the packages of \(TerminalText.escape(String($0.prefix(200))))")
    }
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "restore_programs \(Shell.command([manager, list])) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String { "return 0\n" }
}
