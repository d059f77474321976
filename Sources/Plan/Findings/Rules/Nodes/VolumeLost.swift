// SPDX-License-Identifier: Apache-2.0

package import Values

/// A bound claim whose data is not where its volume says.
package struct LostVolume: Sendable, Equatable {
  package enum Cause: Sendable, Equatable {
    /// No node can serve the volume.
    case nodeGone
    case pathMissing(host: String)
    /// The path was missing when a restore started the kubelets, so a pod may have an empty one.
    case startedEmpty(host: String)
  }

  package let volume: NodeVolume
  package let cause: Cause

  package init(_ volume: NodeVolume, _ cause: Cause) {
    self.volume = volume
    self.cause = cause
  }

  package var host: String? {
    switch cause {
    case .nodeGone: nil
    case .pathMissing(let host), .startedEmpty(let host): host
    }
  }

  /// The finding as an error, for the end of a run.
  package var failure: Failure {
    let found: Finding = finding
    return Failure(
      .state,
      host: host,
      found.what,
      why: found.evidence.joined(separator: "\n"),
      remedy: found.remedies.joined(separator: "\n  else: ")
    )
  }

  var finding: Finding {
    let title: String = "persistentvolume/\(volume.name)"
    let pods: [String] = volume.pods.map { "\(volume.namespace)/\($0.name)" }
    var finding = Finding(
      .broken,
      host.map { .machine($0, what: title) } ?? .object(title: title),
      "the claim \(volume.claim) has lost its volume",
      evidence: [
        reason,
        pods.isEmpty
          ? "no pod uses it now"
          : "used by the pod\(pods.count == 1 ? "" : "s") \(NameList.of(pods))",
      ].map { TerminalText.escape($0) },
      remedies: [recovery, newStart]
    )
    // The data may be on a disk that is only not mounted.
    finding.cause = host.map { .host($0) }
    return finding
  }

  private var reason: String {
    let path: String = volume.path ?? "its data"
    switch cause {
    case .nodeGone where volume.namedNodes.isEmpty:
      return "no node matches the node affinity of persistentvolume/\(volume.name)"
    case .nodeGone:
      return "\(path) is on \(NameList.of(volume.namedNodes)), which is not a node any more"
    case .pathMissing:
      return "\(path) does not exist"
        + (volume.isMadeOnDemand ? ", and the next pod starts with an empty one" : "")
    case .startedEmpty: return "\(path) did not exist, so its pods start with an empty one"
    }
  }

  /// No command has the path, because any user who can create a volume chooses it.
  private var recovery: String {
    switch cause {
    case .nodeGone:
      "bring the node back under its name, with the data in its place (\(Self.manual))"
    case .pathMissing where !volume.isMadeOnDemand:
      "mount its disk, or copy the data back to that path (\(Self.manual))"
    case .pathMissing, .startedEmpty:
      "stop its pods, and mount its disk or copy the data back to that path (\(Self.manual))"
    }
  }

  private var newStart: String {
    func deletion(_ words: [String]) -> String {
      "`\(Shell.command(["kubectl", "-n", volume.namespace, "delete"] + words))`"
    }
    let pods: [String] = volume.pods.map(\.name)
    return "to give up the data, run \(deletion(["pvc", volume.claimName, "--wait=false"]))"
      + (pods.isEmpty ? "" : " and \(deletion(["pod"] + pods + ["--ignore-not-found"]))")
  }

  private static let manual: String = "docs/nodes.md#a-volume-is-lost"
}

/// The node or the directory of a bound claim's volume is gone.
enum VolumeLost: Rule {
  static let name: String = "volume-lost"

  static func findings(in evidence: Evidence) -> [Finding] { evidence.lostVolumes.map(\.finding) }
}
