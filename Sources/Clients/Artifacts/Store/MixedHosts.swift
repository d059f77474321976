// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// Hosts with a 32-bit x86 userland on a 64-bit kernel, which also run static amd64 binaries.
package struct MixedHosts: Sendable, Equatable {
  /// The 32-bit binaries that the hosts already have.
  ///
  /// An amd64 file replaces one only if no source has a 32-bit file, so that a running cluster is
  /// neither restarted nor downgraded.
  let installed: Set<ArtifactName>
  /// The installed binaries that are dynamically linked, and so are known to fit the hosts' glibc.
  let dynamic: Set<ArtifactName>
  var search = Search.preferred

  enum Search: Sendable {
    case preferred
    /// Any file that may run, because no source has a preferred one.
    case fallback
  }

  package init(installed: Set<ArtifactName> = [], dynamic: Set<ArtifactName> = []) {
    self.installed = installed
    self.dynamic = dynamic
  }
}

extension ArtifactRequest {
  /// Whether a static amd64 file may provide `name`, although the hosts are 32-bit.
  func takesAMD64(_ name: ArtifactName) -> Bool {
    guard let mixedHosts, !name.isArchive else { return false }
    return mixedHosts.search == .fallback || !mixedHosts.installed.contains(name)
  }

  /// Whether to look for the amd64 file of `name` on download sites.
  func downloadsAMD64(_ name: ArtifactName) -> Bool {
    takesAMD64(name) && Catalog.isPublishedStatically(name.rawValue)
  }

  /// Whether dynamically linked files are skipped, because Debian's need a newer glibc than a
  /// 32-bit switch has.
  func needsStatic(_ name: ArtifactName) -> Bool {
    guard let mixedHosts, mixedHosts.search == .preferred else { return false }
    return [.etcd, .cniPlugins].contains(name.software) && !mixedHosts.dynamic.contains(name)
  }

  /// The request for the binaries that have a second choice; nil if none has.
  var fallback: Self? {
    guard let mixedHosts else { return nil }
    var other = self
    other.mixedHosts?.search = .fallback
    other.needed = needed.filter { needsStatic($0) || mixedHosts.installed.contains($0) }
    return other
  }

  /// Returns the request for the files of `architecture` that these hosts get.
  ///
  /// A digest is not enough for another architecture: only the file shows whether it is static.
  func with(_ architecture: Architecture) -> Self {
    guard architecture != self.architecture else { return self }
    var other = self
    other.architecture = architecture
    other.mixedHosts = nil
    other.needs = .files
    return other
  }

  /// Checks that the hosts can get the file at `path` as the binary `name`.
  /// - Returns: the file's architecture.
  /// - Throws: `Failure(.artifact)` if they cannot.
  @discardableResult
  func check(_ path: String, as name: ArtifactName) throws -> Architecture {
    let header = try ELFHeader(ofFile: path, name: name)
    if header.architecture == .amd64, takesAMD64(name) {
      guard header.isStatic else {
        throw Failure(
          .artifact,
          "\(path) is a dynamically linked amd64 binary, which a 32-bit userland cannot run"
        )
      }
      return .amd64
    }
    try header.check(path, is: architecture, name: name)
    guard header.isStatic || !needsStatic(name) else {
      throw Failure(.artifact, "\(path) is dynamically linked, so a static binary is preferred")
    }
    return architecture
  }
}
