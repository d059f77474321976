// SPDX-License-Identifier: Apache-2.0

package import Values

/// A binary that the user provides; Kubewright only checks that it exists.
package struct RequiredBinary: Sendable, Equatable {
  /// An absolute path, or a name in PATH.
  package var path: String
  /// The packages that may provide the binary.
  package var packages: [String]
  /// The configuration file that refers to the binary.
  package var configuration: String
  package var reason: String

  package init(path: String, packages: [String], configuration: String, reason: String) {
    self.path = path
    self.packages = packages
    self.configuration = configuration
    self.reason = reason
  }
}

extension RequiredBinary: HostResource {
  package static let kind = "program"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var fingerprint: Digest { Digest(of: path) }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, path], to: "required_programs", definedBy: Self.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? { nil }

  package func converge(_ change: Change, in context: ApplyContext) -> String { ":\n" }

  package static func removal(of entry: ManifestEntry) -> String { ":\n" }

  package static let observing: String = Shell.library(PackageResources.observe_programs_sh)
}
