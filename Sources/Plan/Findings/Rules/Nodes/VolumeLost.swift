// SPDX-License-Identifier: Apache-2.0

import Spec
package import Values

/// A bound claim whose data is not where its volume says.
package struct LostVolume: Sendable, Equatable {
  package enum Cause: Sendable, Equatable {
    /// No node can serve the volume.
    case nodeGone
    case pathMissing(host: String)
    /// The path was missing when a restore started the kubelets, so a pod may have an empty one.
    case startedEmpty(host: String)
    /// A move has begun and not ended, so the claim has no PersistentVolume.
    case released
  }

  package let volume: NodeVolume
  package let cause: Cause

  package init(_ volume: NodeVolume, _ cause: Cause) {
    self.volume = volume
    self.cause = cause
  }

  package var host: String? {
    switch cause {
    case .nodeGone, .released: nil
    case .pathMissing(let host), .startedEmpty(let host): host
    }
  }

  /// The finding as an error, for the end of a run.
  package var failure: Failure {
    let found: Finding = finding()
    return Failure(
      .state,
      host: host,
      found.what,
      why: found.evidence.joined(separator: "\n"),
      remedy: found.remedies.joined(separator: "\n  else: ")
    )
  }

  /// `isManaged` is false on EKS, where `kubewright volume` does not work.
  func finding(isManaged: Bool = true) -> Finding {
    let title: String = "persistentvolume/\(volume.name)"
    let pods: [String] = volume.pods.map { "\(volume.namespace)/\($0.name)" }
    var finding = Finding(
      .broken,
      host.map { .machine($0, what: title) } ?? .object(title: title),
      "the claim \(volume.claim) has "
        + (cause == .released ? "no volume, because its move has not finished" : "lost its volume"),
      evidence: [
        reason,
        pods.isEmpty
          ? "no pod uses it now"
          : "used by the pod\(pods.count == 1 ? "" : "s") \(NameList.of(pods))",
      ].map { TerminalText.escape($0) },
      remedies: remedies(isManaged: isManaged)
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
    case .released:
      return "no pod can start with the claim until persistentvolume/\(volume.name) is made again"
    }
  }

  /// No command has the path, because any user who can create a volume chooses it.
  private func remedies(isManaged: Bool) -> [String] {
    let byHand: String
    switch cause {
    case .released:
      return [
        "unless it still runs, repeat \(volume.command("--to HOST")), with --from FILE if it had that"
      ]
    case .nodeGone: byHand = "bring the node back under its name, with the data in its place"
    case .pathMissing where !volume.isMadeOnDemand:
      byHand = "mount its disk, or copy the data back to that path"
    case .pathMissing, .startedEmpty:
      byHand = "stop its pods, and mount its disk or copy the data back to that path"
    }
    let command: String = volume.command(
      cause == .nodeGone ? "--from FILE --to HOST" : "--from FILE"
    )
    let restore: String =
      isManaged && volume.path != nil ? "with a backup, run \(command); or " : ""
    return ["\(restore)\(byHand) (\(Self.manual))", newStart]
  }

  private var newStart: String {
    func deletion(_ words: [String]) -> String {
      "`\(Shell.command(["kubectl", "-n", volume.namespace, "delete"] + words))`"
    }
    let pods: [String] = volume.pods.map(\.name)
    return "to give up the data, run \(deletion(["pvc", volume.claimName, "--wait=false"]))"
      + (pods.isEmpty ? "" : " and \(deletion(["pod"] + pods + ["--ignore-not-found"]))")
  }

  private static let manual: String = "docs/volumes.md#a-volume-is-lost"
}

/// The node or the directory of a bound claim's volume is gone, or its move has not finished.
enum VolumeLost: Rule {
  static let name: String = "volume-lost"

  static func findings(in evidence: Evidence) -> [Finding] {
    evidence.lostVolumes.map { $0.finding(isManaged: evidence.cluster.manages(.servers)) }
  }
}
