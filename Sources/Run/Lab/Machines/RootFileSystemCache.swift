// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The root file systems on this machine, in `CACHE/rootfs`, one for each recipe.
struct RootFileSystemCache: Sendable {
  let directory: String

  init(cache: String) {
    directory = cache + "/rootfs"
  }

  func path(of recipe: RootFileSystem) -> String { "\(directory)/\(recipe.key)" }

  func contains(_ recipe: RootFileSystem) -> Bool { Files.exists(path(of: recipe)) }

  /// Returns the path of the root file system, and creates it if it is missing.
  /// - Throws: `Failure` (`step`) with the last lines of debootstrap or apt.
  func make(_ recipe: RootFileSystem, progress: LabProgress) async throws -> String {
    let path = path(of: recipe)
    try await create(path, "making the root file system \(recipe.key)", progress) { target in
      try await build(recipe, in: target, log: path + ".log", progress)
    }
    return path
  }

  /// Creates the directory `path` of the cache if it is missing; `fill` gets a new, empty directory.
  ///
  /// An interrupted build is never used, and two runs at the same time build it only once.
  func create(
    _ path: String,
    _ what: String,
    _ progress: LabProgress,
    fill: (_ target: String) async throws -> Void
  ) async throws {
    if Files.exists(path) { return }
    try Files.makeDirectory(directory, mode: 0o755)
    try await FileLock.hold(path + ".lock") {
      await progress(.detail("waiting for another process that is \(what)"))
    } body: {
      if Files.exists(path) { return }
      try await step(what, progress) {
        // The processes of a killed build may still be writing, so each build has its own
        // directory.
        let removal = LocalCommand("sh", "-c", #"rm -rf --one-file-system "$0".new*"#, path)
        _ = try await removal.outcome()
        let target = "\(path).new-\(UInt32.random(in: 0...UInt32.max))"
        try Files.makeDirectory(target, mode: 0o755)
        do {
          try await fill(target)
        } catch {
          // A new task runs even if this one is cancelled.
          _ = await Task { try? await removal.outcome() }.value
          throw error
        }
        // The files must be synced to disk before the rename.
        try await LocalCommand("sync", "-f", target).run("write \(target) to the disk")
        try await LocalCommand("mv", "-T", target, path).run("move \(target) to \(path)")
      }
    }
  }

  private func build(
    _ recipe: RootFileSystem,
    in target: String,
    log: String,
    _ progress: LabProgress
  ) async throws {
    try MachineSeed.File(path: "etc/dpkg/dpkg.cfg.d/lab-build", text: RootFileSystem.dpkgOptions)
      .write(below: target)
    for file in recipe.presets { try file.write(below: target) }
    let command = recipe.command(target: target, archive: Self.archive(for: recipe.userland))
    let proxy = try await LocalCommand([
      "apt-config", "dump", "--format", "%v", "Acquire::http::Proxy",
    ])
    .outcome().output
    // The log interleaves standard output and standard error.
    try await run(
      LocalCommand(
        ["sh", "-c", #"exec "$@" >&2"#, "sh"] + command.words,
        environment: proxy.isEmpty || proxy == "DIRECT" ? [:] : ["http_proxy": proxy]
      ),
      log: log,
      progress
    )
    if !recipe.additions.isEmpty {
      let names = recipe.additions.joined(separator: ", ")
      await progress(.detail("adding \(names)"))
      if let keyring = Self.archive(for: recipe.userland)?.keyring {
        try await LocalCommand("cp", keyring, "\(target)/etc/apt/trusted.gpg.d/").run(
          "copy the archive's keys"
        )
      }
      try await PackageRepository(system: recipe, packages: recipe.additions)
        .download(to: target + "/lab-packages", root: target)
      try await LocalCommand(recipe.isolation + ["sh", "-s", target] + recipe.additions)
        .run("install \(names)", input: RootFileSystem.addPackages)
    }
    try await LocalCommand("sh", "-c", "cd \"$1\" && exec sh -s", "sh", target)
      .run("finish the root file system", input: recipe.finish)
  }

  /// Runs debootstrap, shows its output with the elapsed time, and writes it to `log`.
  private func run(
    _ command: LocalCommand,
    log: String,
    _ progress: LabProgress
  ) async throws {
    let clock = ContinuousClock()
    let start = clock.now
    var lines: [String] = []
    let outcome = try await command.outcome { line in
      lines.append(line)
      let seconds = (clock.now - start).components.seconds
      await progress(
        .detail("\(seconds) s: \(line.hasPrefix("I: ") ? String(line.dropFirst(3)) : line)")
      )
      return true
    }
    try Files.writeUnsynced(lines.joined(separator: "\n") + "\n", to: log)
    guard outcome.exitCode == 0 else {
      throw Failure(
        .step,
        "cannot create a root file system with debootstrap",
        why: lines.suffix(8).joined(separator: "\n"),
        remedy: "see the complete log: \(log)"
      )
    }
  }

  /// Returns the distribution's archive in this machine's apt configuration.
  private static func archive(for userland: Userland) -> AptSources.Entry? {
    var sources = AptSources()
    let directory = "/etc/apt/sources.list.d"
    let parts = ((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).sorted()
    for file in ["/etc/apt/sources.list"] + parts.map({ "\(directory)/\($0)" }) {
      guard let text = Files.text(file) else { continue }
      if file.hasSuffix(".list") { sources.add(list: text) }
      if file.hasSuffix(".sources") { sources.add(deb822: text) }
    }
    sources.resolveMirrorFiles(read: Files.text)
    return sources.archive(of: userland.distribution, for: userland.release)
  }
}
