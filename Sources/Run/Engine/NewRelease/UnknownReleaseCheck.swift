// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Spec
import Values

/// A release that is not in the catalog yet.
struct UnknownReleaseCheck {
  let cluster: ClusterSpec
  let events: EventSink

  /// Runs the release's binaries to check that they accept their flags and configuration files.
  ///
  /// The settings are rendered for the newest minor in the catalog, so they may be outdated.
  /// - Throws: `Failures` (`preflight`) with each setting that a binary rejects.
  func validateWithBinaries(_ desired: [String: [StagedResource]]) async throws {
    let release = cluster.kubernetes.version
    let known = Catalog.standard.newest.minor
    guard release.minor > known else { return }
    var asked: Set<[String]> = []
    var faults: [Failure] = []
    for command in cluster.hosts.flatMap({ ServerCommand.all(in: desired[$0.name] ?? []) })
    where asked.insert([command.file] + command.flags + command.fields).inserted {
      let name = command.component.rawValue
      guard let reported = try await command.release() else {
        await events(.note("warning: \(name) does not run here, so its settings are not checked"))
        continue
      }
      // Binaries that are built without their tag report v0.0.0.
      guard reported.minor == release.minor || reported == .unspecified else {
        throw Failure(
          .artifact,
          "the \(name) for \(release) reports that it is \(reported)",
          remedy: "correct kubernetes.version or spec.artifacts.sources"
        )
      }
      let found = try await command.refusals().map { refusal in
        Failure(
          .preflight,
          "\(name) \(release) \(refusal.what)",
          why: refusal.why,
          remedy: "install a newer Kubewright, or set kubernetes.version to a release of \(known)"
        )
      }
      if found.isEmpty, command.configuration != nil, try await !command.namesUnknownFields() {
        await events(
          .note("warning: \(name) does not report unknown fields here, so they are not checked")
        )
      }
      faults += found.filter { !faults.contains($0) }
    }
    guard faults.isEmpty else { throw Failures(faults) }
  }
}
