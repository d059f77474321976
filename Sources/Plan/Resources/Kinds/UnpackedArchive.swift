// SPDX-License-Identifier: Apache-2.0

package import Values

/// A directory unpacked from a tar archive that is compressed with zstd, or with xz if its name
/// ends in `.xz`.
///
/// The directory is replaced as a whole. A marker file in it identifies the archive; Kubewright
/// neither replaces nor removes a directory without that marker. A second file lists the contents.
package struct UnpackedArchive: Sendable, Equatable {
  package var directory: String
  /// The archive's path on the host; a `Binary` installs it.
  package var archive: String
  package var digest: Digest
  /// The directory in the archive that has the files: `opt/kata`, or `.` for all.
  package var top: String
  /// The binaries that the directory must contain, relative to `directory`.
  package var binaries: [String]
  package var reason: String

  package init(
    directory: String,
    archive: String,
    digest: Digest,
    top: String,
    binaries: [String],
    reason: String
  ) {
    self.directory = directory
    self.archive = archive
    self.digest = digest
    self.top = top
    self.binaries = binaries
    self.reason = reason
  }

  /// Whether the directory has the files of another archive.
  package func replaces(_ observed: Observation?) -> Bool {
    observed?["stamp"].map { $0 != digest.hex } ?? false
  }

  /// Whether somebody else has put something at the directory's path.
  package static func isForeign(_ observed: Observation) -> Bool {
    observed.exists && observed["stamp"] == nil
  }
}

extension UnpackedArchive: HostResource {
  package static let kind = "unpacked"
  package static let functions = [
    ManagedPath.functions, Shell.library(PackageResources.archives_sh),
  ]

  package var id: ResourceID { ResourceID(kind: Self.kind, name: directory) }
  package var fingerprint: Digest { Digest(of: "\(directory)\0\(digest)") }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, directory], to: "unpacked", definedBy: Self.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard observed["stamp"] != nil else { return change(.create, "unpack \(archive)") }
    if replaces(observed) { return change(.update, "another release") }
    // Plan the repair as `.create`: `.update` would drain the node first, and pods cannot stop
    // while their sandbox binaries are missing.
    return observed["value"].map {
      change(.create, "unpack again, for \(TerminalText.escape(String($0.prefix(200))))")
    }
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "unpack \(Shell.command([directory, archive, digest.hex, top] + binaries)) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    "remove_unpacked \(Shell.quote(entry.id.name)) || return 1\n"
  }

  package static let observing: String = Shell.library(PackageResources.observe_archives_sh)
}
