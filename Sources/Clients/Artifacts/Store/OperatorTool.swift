// SPDX-License-Identifier: Apache-2.0

package import Catalog
import Platform
package import Values

/// The kind of machine on which an operator runs Kubewright, named as in Go: `darwin-arm64`.
package struct OperatorMachine: Sendable, Hashable, CustomStringConvertible {
  package enum System: String, Sendable, CaseIterable {
    case linux
    case darwin
  }

  package let system: System
  package let architecture: Architecture

  package init(system: System, architecture: Architecture) {
    self.system = system
    self.architecture = architecture
  }

  /// This machine.
  package static var current: Self {
    #if os(macOS)
    let system = System.darwin
    #else
    let system = System.linux
    #endif
    #if arch(arm64)
    return Self(system: system, architecture: .arm64)
    #else
    return Self(system: system, architecture: .amd64)
    #endif
  }

  package var description: String { "\(system.rawValue)-\(architecture.rawValue)" }
}

/// A program that runs on the operator's machine.
package enum OperatorTool: String, Sendable {
  case helm
  case restic

  var software: Software {
    switch self {
    case .helm: .helm
    case .restic: .restic
    }
  }

  fileprivate var title: String { self == .helm ? "Helm" : rawValue }
  fileprivate var job: String { self == .helm ? "renders spec.charts" : "reads the repository" }

  func version(_ pins: Pins) -> String {
    "v" + pins.version(of: software, at: Catalog.standard.newest.minor)
  }

  /// Returns its path in a directory source or a bundle, which matches that in Helm's own archive.
  package func member(for machine: OperatorMachine) -> String { "\(machine)/\(rawValue)" }

  /// Returns all paths in a directory source; one for hosts serves an operator's Linux too.
  fileprivate func members(for machine: OperatorMachine) -> [String] {
    let isForHosts: Bool = !software.upstream.files.isEmpty
    guard !isForHosts || machine.system == .linux else { return [member(for: machine)] }
    return [member(for: machine)]
      + (isForHosts ? ["\(machine.architecture.rawValue)/\(rawValue)"] : [])
      + (machine == .current ? [rawValue] : [])
  }
}

extension ArtifactStore {
  /// Returns the path of a tool for `machine`: from a directory, a bundle, the cache or a site.
  ///
  /// `release` selects the directory of a bundle.
  /// - Throws: `Failure(.artifact)` with the reason of each source.
  package func path(
    of tool: OperatorTool,
    for machine: OperatorMachine = .current,
    release: KubernetesVersion,
    pins: Pins,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> String {
    let member = tool.member(for: machine)
    let sources = try await opened(sources, for: release)
    let supplied = supplied(tool.members(for: machine), in: sources)
    let sites = try sources.compactMap { try downloader(for: $0, progress: progress) }
    // The archive is deleted after unpacking and cannot be checked again, so the directory's name
    // records the pinned digest that it matched.
    let pin: Pin? = DownloadSite.official.release(of: tool, for: machine, pins: pins).pin
    let suffix: String = pin.map { "-\($0.digest.short)" } ?? ""
    func cached(_ site: ArtifactDownloader) -> String {
      "\(cache)/\(tool)/\(tool.version(pins))\(suffix)/\(site.source.directoryName)/\(member)"
    }
    if let path = supplied ?? sites.map(cached).first(where: Files.exists) { return path }
    return try await CacheLock.hold(cache, progress: progress) {
      var reasons: [String] = []
      for site in sites {
        guard let reason = try await site.fetch(tool, for: machine, pins: pins, to: cached(site))
        else {
          return cached(site)
        }
        reasons.append(reason)
      }
      // Fall back to an older release: an offline machine has only what earlier versions of Kubewright
      // cached.
      let isDefault: Bool = pins.versions[tool.software.rawValue] == nil
      let copies: [CachedTool] = self.copies(of: tool, from: sites, for: machine)
      let wanted: String = tool.version(pins)
      if isDefault, let previous = copies.first(where: { $0.hasMatchedPin && $0.version != wanted })
      {
        await progress(
          .note("no source has \(tool.title) \(wanted), so \(previous.version) is used")
        )
        return "\(previous.directory)/\(member)"
      }
      let unchecked: String? = copies.first { !$0.hasMatchedPin }.map {
        "; or name \($0.directory) there, whose \(tool.title) was never compared with a known digest"
      }
      throw Failure(
        .artifact,
        "no source has \(tool.title) \(wanted), which \(tool.job)",
        why: reasons.isEmpty ? nil : reasons.joined(separator: "\n"),
        remedy:
          "unpack \(DownloadSite.official.release(of: tool, for: machine, pins: pins).url) in a directory, and add "
          + "{directory: PATH} to spec.artifacts.sources\(unchecked ?? "")"
      )
    }
  }

  private struct CachedTool {
    let directory: String
    let version: String
    /// Whether its archive matched the digest that was pinned when it was fetched.
    let hasMatchedPin: Bool
  }

  /// Returns the copies of a tool that the cache has from `sites`, the newest first.
  private func copies(
    of tool: OperatorTool,
    from sites: [ArtifactDownloader],
    for machine: OperatorMachine
  )
    -> [CachedTool]
  {
    Files.names(in: "\(cache)/\(tool)").sorted(by: >).flatMap { name -> [CachedTool] in
      let pinned = name.wholeMatch(of: #/(.+)-[0-9a-f]{8,}/#)
      return sites.map { "\(cache)/\(tool)/\(name)/\($0.source.directoryName)" }
        .filter { Files.exists("\($0)/\(tool.member(for: machine))") }
        .map {
          CachedTool(
            directory: $0,
            version: pinned.map { "\($0.1)" } ?? name,
            hasMatchedPin: pinned != nil
          )
        }
    }
  }

  /// Returns the first of the files `names` that a directory among `sources` has.
  func supplied(_ names: [String], in sources: [ArtifactSource]) -> String? {
    for case .directory(let directory) in sources {
      let paths = names.map { "\(directory)/\($0)" }
      if let path = paths.first(where: { FileStatus(of: $0) != nil }) { return path }
    }
    return nil
  }
}

extension ArtifactDownloader {
  /// Puts the tool at `target`, or returns why the site does not have it.
  fileprivate func fetch(
    _ tool: OperatorTool,
    for machine: OperatorMachine,
    pins: Pins,
    to target: String
  )
    async throws
    -> String?
  {
    let release = site.release(of: tool, for: machine, pins: pins)
    let stage = "fetch \(tool) \(tool.version(pins)) for \(machine) (\(source.label))"
    let start = ContinuousClock.now
    await progress(.started(stage: stage))
    if let reason = try await fetchBinary(of: release, to: target) { return reason }
    await progress(.finished(stage: stage, seconds: (.now - start) / .seconds(1)))
    return nil
  }
}
