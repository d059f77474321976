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

/// Helm, which runs on the operator's machine and never on hosts.
package enum HelmBinary {
  static func version(_ pins: Pins) -> String {
    "v" + pins.version(of: .helm, at: Catalog.standard.newest.minor)
  }

  /// Returns Helm's path in a directory source or a bundle, which matches its path in Helm's own
  /// archive.
  package static func member(for machine: OperatorMachine) -> String { "\(machine)/helm" }
}

extension ArtifactStore {
  /// Returns the path of Helm for `machine`: from a directory, a bundle, the cache or a site.
  ///
  /// `release` selects the directory of a bundle.
  /// - Throws: `Failure(.artifact)` with the reason of each source.
  package func helm(
    for machine: OperatorMachine = .current,
    release: KubernetesVersion,
    pins: Pins,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> String {
    let member = HelmBinary.member(for: machine)
    let sources = try await opened(sources, for: release)
    let supplied = supplied([member] + (machine == .current ? ["helm"] : []), in: sources)
    let sites = try sources.compactMap { try downloader(for: $0, progress: progress) }
    // The archive is deleted after unpacking and cannot be checked again, so the directory's name
    // records the pinned digest that it matched.
    let pin: Pin? = DownloadSite.official.helm(for: machine, pins: pins).pin
    let suffix: String = pin.map { "-\($0.digest.short)" } ?? ""
    func cached(_ site: ArtifactDownloader) -> String {
      "\(cache)/helm/\(HelmBinary.version(pins))\(suffix)/\(site.source.directoryName)/\(member)"
    }
    if let path = supplied ?? sites.map(cached).first(where: Files.exists) { return path }
    return try await CacheLock.hold(cache, progress: progress) {
      var reasons: [String] = []
      for site in sites {
        guard let reason = try await site.fetchHelm(for: machine, pins: pins, to: cached(site))
        else {
          return cached(site)
        }
        reasons.append(reason)
      }
      // Fall back to an older Helm: an offline machine has only what earlier versions of Kubewright
      // cached.
      let isDefault: Bool = pins.versions[Software.helm.rawValue] == nil
      let copies: [CachedHelm] = cachedHelms(of: sites, for: machine)
      let wanted: String = HelmBinary.version(pins)
      if isDefault, let previous = copies.first(where: { $0.hasMatchedPin && $0.version != wanted })
      {
        await progress(.note("no source has Helm \(wanted), so \(previous.version) is used"))
        return "\(previous.directory)/\(member)"
      }
      let unchecked: String? = copies.first { !$0.hasMatchedPin }.map {
        "; or name \($0.directory) there, whose Helm was never compared with a known digest"
      }
      throw Failure(
        .artifact,
        "no source has Helm \(wanted), which renders spec.charts",
        why: reasons.isEmpty ? nil : reasons.joined(separator: "\n"),
        remedy:
          "unpack \(DownloadSite.official.helm(for: machine, pins: pins).url) in a directory, and add "
          + "{directory: PATH} to spec.artifacts.sources\(unchecked ?? "")"
      )
    }
  }

  private struct CachedHelm {
    let directory: String
    let version: String
    /// Whether its archive matched the digest that was pinned when it was fetched.
    let hasMatchedPin: Bool
  }

  /// Returns the copies of Helm that the cache has from `sites`, the newest first.
  private func cachedHelms(of sites: [ArtifactDownloader], for machine: OperatorMachine)
    -> [CachedHelm]
  {
    Files.names(in: "\(cache)/helm").sorted(by: >).flatMap { name -> [CachedHelm] in
      let pinned = name.wholeMatch(of: #/(.+)-[0-9a-f]{8,}/#)
      return sites.map { "\(cache)/helm/\(name)/\($0.source.directoryName)" }
        .filter { Files.exists("\($0)/\(HelmBinary.member(for: machine))") }
        .map {
          CachedHelm(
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
  /// Puts Helm at `target`, or returns why the site does not have it.
  fileprivate func fetchHelm(for machine: OperatorMachine, pins: Pins, to target: String)
    async throws
    -> String?
  {
    let release = site.helm(for: machine, pins: pins)
    let stage = "fetch helm \(HelmBinary.version(pins)) for \(machine) (\(source.label))"
    let start = ContinuousClock.now
    await progress(.started(stage: stage))
    if let reason = try await fetchBinary(of: release, to: target) { return reason }
    await progress(.finished(stage: stage, seconds: (.now - start) / .seconds(1)))
    return nil
  }
}
