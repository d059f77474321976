// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// The artifacts from a source, and why others are missing.
struct SourceResult: Sendable {
  var stored: [ArtifactName: StoredArtifact] = [:]
  var reasons: [String] = []
  /// Whether a download site says that it does not have this release of Kubernetes.
  var lacksRelease = false
  /// Whether a directory has binaries of another release of Kubernetes.
  var hasOtherRelease = false
  var hasAskedSite = false
  /// The hosts of download sites that could not be reached.
  var unreachable: Set<Substring> = []

  mutating func merge(_ other: SourceResult) {
    stored.merge(other.stored) { first, _ in first }
    for reason in other.reasons where !reasons.contains(reason) { reasons.append(reason) }
    lacksRelease = lacksRelease || other.lacksRelease
    hasOtherRelease = hasOtherRelease || other.hasOtherRelease
    hasAskedSite = hasAskedSite || other.hasAskedSite
    unreachable.formUnion(other.unreachable)
  }

  /// Returns the failure for missing artifacts that clusters cannot work without.
  func failure(_ request: ArtifactRequest) -> Failure? {
    let missing = request.needed.filter { stored[$0] == nil && !$0.isOptional }
    guard !missing.isEmpty else { return nil }
    let lacksKubernetes = missing.contains { $0.software == .kubernetes }
    let supplied = missing.filter { $0.isSupplied }.map {
      "\(request.architecture.rawValue)/\($0.rawValue)"
    }
    let remedy =
      if lacksRelease, lacksKubernetes,
        !Catalog.publishedArchitectures.contains(request.architecture)
      {
        "Kubernetes publishes few releases or none for \(request.architecture.rawValue): use a 64-bit "
          + "system, or add your own build to spec.artifacts.sources, as a directory or as `build` "
          + "(docs/artifacts.md)"
      } else if lacksRelease, lacksKubernetes {
        "choose a release that https://kubernetes.io/releases lists"
      } else if hasOtherRelease, lacksKubernetes {
        "add a source that has \(request.version) to spec.artifacts.sources, or correct "
          + "kubernetes.version"
      } else if supplied.isEmpty, !hasAskedSite {
        "put them into a directory of spec.artifacts.sources as "
          + "\(request.architecture.rawValue)/NAME, or add a source that has them: `published`, a "
          + "mirror or `build`"
      } else if supplied.isEmpty {
        "if this machine needs a proxy, set HTTPS_PROXY, and have the proxy allow these sites; "
          + "otherwise add a mirror or a directory that has them to spec.artifacts.sources"
      } else {
        "put \(supplied.joined(separator: " and ")) into a directory, and add {directory: PATH} to "
          + "spec.artifacts.sources; Kubewright cannot download them"
          + (missing.contains(.kubewright)
            ? "; or run the kubewright that scripts/static builds: hosts get a copy of it" : "")
      }
    let chosen: [Software] = request.software.filter { software in
      request.pins.versions[software.rawValue] != nil
        && missing.contains { $0.software == software }
    }
    let checks: String = chosen.map { "check the release in \($0.key); " }.joined()
    return Failure(
      .artifact,
      "no source has \(missing.map(\.rawValue).joined(separator: ", ")) for Kubernetes "
        + "\(request.version) on \(request.architecture.rawValue)",
      why: reasons.joined(separator: "\n"),
      remedy: checks + remedy
        + (missing.contains(.kubeRouter)
          ? "; only NetworkPolicy needs kube-router, and `network.policy: none` does without" : "")
    )
  }

  /// Returns notes on the features that a cluster lacks because optional artifacts are missing.
  func notes(_ request: ArtifactRequest) -> [String] {
    let missing = request.needed.filter { stored[$0] == nil }
    let images = missing.filter { $0.isImage }.map(\.rawValue)
    var notes: [String] = []
    if !images.isEmpty, !reasons.isEmpty {
      notes.append(
        "nodes will pull images that they lack: no source has \(images.joined(separator: ", "))"
      )
    }
    if missing.contains(.etcdctl) {
      notes.append(
        """
        no source has etcdctl: hosts keep an installed etcdctl, and hosts without it take no \
        snapshots
        """
      )
    } else if missing.contains(.etcdutl) {
      notes.append("`restore` needs etcdutl, which no source has: hosts that have it keep it")
    }
    return notes
  }
}
