// SPDX-License-Identifier: Apache-2.0

package import Values

/// The host requirements of a dynamically linked binary.
package struct Linkage: Sendable, Equatable, Codable {
  /// The path of the dynamic loader.
  package let loader: String
  /// The oldest release of glibc that can run the binary; nil if it is not known.
  package let glibc: Minor?

  package init(loader: String, glibc: Minor?) {
    self.loader = loader
    self.glibc = glibc
  }

  /// Why a host cannot run a binary.
  package enum Mismatch: Sendable, Hashable {
    case missingLoader(String)
    case oldGlibc(needed: Minor, found: Minor)
  }

  func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, loader], to: "linkage", definedBy: Self.observing)
  }

  /// Returns nil if the host can run the binary, or does not report its glibc.
  package func mismatch(with observed: Observation) -> Mismatch? {
    if observed["loader.value"] == "missing" { return .missingLoader(loader) }
    // A loader outside /lib and /lib64 comes with its own glibc, so the host's version is
    // irrelevant.
    guard loader.hasPrefix("/lib"), let glibc,
      let found = observed["glibc.value"].flatMap({ Minor($0) }), found < glibc
    else { return nil }
    return .oldGlibc(needed: glibc, found: found)
  }

  private static let observing = Shell.library(PackageResources.observe_linkage_sh)
}
