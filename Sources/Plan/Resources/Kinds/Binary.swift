// SPDX-License-Identifier: Apache-2.0

package import Values

/// A large file, which is sent to each host only once, separately from the script.
package struct Binary: Sendable, Equatable {
  package var path: String
  package var digest: Digest
  package var size: Int
  package var mode: FileMode
  /// The file's path on the operator's machine.
  package var source: String
  /// The URL from which the host may download it; the part after `#` names a file in an archive.
  package var url: String?
  /// The archive member that the binary comes from; nil if its own digest is enough to identify it.
  package var member: ArchiveMember?
  /// Whether other software may replace the file, such as a pod network that installs its plugins.
  ///
  /// A replaced file is not reported as drift. A missing file still is, and so is another version
  /// that Kubewright installed.
  package var mayBeReplaced: Bool
  /// Whether the host's file is left unchanged because no artifact source currently has the binary.
  package let isKept: Bool
  /// `v1.34.3`; nil if it is not known.
  package let release: String?
  /// The loader and glibc that the binary needs; nil if it is static, or comes from a download
  /// site.
  package let linkage: Linkage?
  package var reason: String

  package init(
    path: String,
    digest: Digest,
    size: Int,
    mode: FileMode = 0o755,
    source: String,
    url: String? = nil,
    member: ArchiveMember? = nil,
    mayBeReplaced: Bool = false,
    isKept: Bool = false,
    release: String? = nil,
    linkage: Linkage? = nil,
    reason: String
  ) {
    self.path = path
    self.digest = digest
    self.size = size
    self.mode = mode
    self.source = source
    self.url = url
    self.member = member
    self.mayBeReplaced = mayBeReplaced
    self.isKept = isKept
    self.release = release
    self.linkage = linkage
    self.reason = reason
  }
}

extension Binary: HostResource {
  package static let kind = "binary"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var prior: PriorState { .path(path) }
  package var fingerprint: Digest { Digest(of: "\(path)\0\(mode)\0\(digest)") }

  /// Returns the path of the binary's seal, a file that caches its digest together with the output
  /// of `stat` at the time of hashing.
  ///
  /// The seal saves hashing hundreds of MiB at every plan, which takes seconds.
  static func seal(of path: String) -> String {
    "\(HostScript.stateDirectory)/seals/\(Digest(of: path).short)"
  }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.stat(label, path)
    script.add([label, path, Self.seal(of: path)], to: "binaries", definedBy: Self.observing)
    linkage?.observe(as: label, in: &script)
    if let member, !member.isKnown {
      script.add(["\(label).member", member.record], to: "text_seals", definedBy: Self.reading)
    }
    if mayBeReplaced {
      script.add([label, path, Self.seal(of: path)], to: "replaced", definedBy: Self.comparing)
    }
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard !isKept else { return nil }
    guard observed.exists else {
      // Show the archive's digest, not the member's, so that the plan reads the same whether or not
      // the operator's cache has the archive.
      let origin: String? = member.map { "from the archive sha256:\($0.archive.short)" }
      let content = origin ?? "sha256:\(digest.short), \(size) bytes"
      return installation(.create, "\(content), mode \(mode)")
    }
    guard !mayBeReplaced || observed["replaced"] != "yes" else { return nil }
    var differences = Differences()
    if differences.compareType(observed, "file") {
      let found = observed["sha256"].flatMap { Digest(hex: $0) }
      differences.compare("content", found.map { "sha256:\($0.short)" }, "sha256:\(digest.short)")
      differences.compare(observed, mode: mode, owner: "root", group: "root")
    }
    guard !differences.isEmpty else { return nil }
    return observed["type"] == "file" && observed["sha256"] != digest.hex
      ? installation(.update, differences.summary) : change(.update, differences.summary)
  }

  /// Returns a change that installs this binary, with a summary that names its release if known.
  func installation(_ action: Change.Action, _ summary: String) -> Change {
    var change: Change = change(action, summary)
    change.releaseSummary = release.map { action == .create ? $0 : "replaced by \($0)" }
    return change
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    if let shared = context.sharedBinaries[digest] { return shared.installation(of: self) }
    let place = ManagedPath(path)
    let cached = HostScript.cachePath(digest)
    let sole = (context.digestUses[digest] ?? 1) == 1
    return "cached \(Shell.command([cached, digest.hex, url ?? "-", path])) || return 1\n"
      + place.fresh
      + "take_cached \(Shell.command([cached, String(size), sole ? "link" : "copy"])) || return 1\n"
      + place.place(mode: mode, owner: "root", group: "root")
      // Remove the cached hard link before sealing: unlinking changes the file's ctime, which the
      // seal contains.
      + (sole ? "rm -f \(Shell.quote(cached)) || return 1\n" : "")
      + "seal \(Shell.command([path, Self.seal(of: path), digest.hex])) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    "rm -f \(Shell.quote(seal(of: entry.id.name))) || return 1\n"
      + ManagedPath(entry.id.name).removal(entry)
  }

  private static let observing = Shell.library(PackageResources.observe_binaries_sh)

  private static let reading = Shell.library(PackageResources.observe_seals_sh)

  private static let comparing = Shell.library(PackageResources.observe_replaced_binaries_sh)

  package static let functions = [
    ManagedPath.functions,
    Shell.library(PackageResources.binaries_sh),
  ]
}
