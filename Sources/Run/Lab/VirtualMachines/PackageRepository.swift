// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The recipe of an apt repository for machines, which cannot reach their distribution's archive.
///
/// It has some packages, and those of their dependencies that the root file system lacks.
struct PackageRepository: Sendable, Equatable {
  let system: RootFileSystem
  /// Sorted.
  let packages: [String]

  init(system: RootFileSystem, packages: [String]) {
    self.system = system
    self.packages = Set(packages).sorted()
  }

  /// A name that depends on the whole recipe.
  var key: String {
    "\(system.key)-packages-\(Digest(of: packages.joined(separator: " ") + Self.script).short)"
  }

  func path(in cache: RootFileSystemCache) -> String { "\(cache.directory)/\(key)" }

  /// Downloads the packages, unless they are cached; the root file system must already be cached.
  /// - Throws: `Failure` (`step`) with apt's last lines.
  func make(in cache: RootFileSystemCache, progress: LabProgress) async throws {
    let what = "downloading packages for virtual machines"
    try await cache.create(path(in: cache), what, progress) { target in
      try await download(to: target, root: cache.path(of: system))
    }
  }

  /// Fills `target` for the root file system in `root`.
  func download(to target: String, root: String) async throws {
    try await LocalCommand(
      ["sh", "-s", root, system.userland.debianArchitecture, target] + packages
    )
    .run("download \(packages.joined(separator: ", "))", input: Self.script)
  }

  /// `sh -s ROOT ARCHITECTURE TARGET PACKAGE…`: downloads the packages, and writes their index.
  static let script = Shell.library(PackageResources.guest_packages_sh) + "\n"
}
