// SPDX-License-Identifier: Apache-2.0

package import Values

/// The progress of a workload's rollout.
package struct Rollout: Sendable, Equatable {
  /// Why it is not complete: `1 of 2 pods are up to date`; nil if it is.
  package let missing: String?
  /// How many pods have the newest version.
  package let updated: Int
  /// How many pods of any version are ready.
  package let available: Int
  /// The labels of its pods.
  package let podLabels: [String: String]

  /// Reads a Deployment, StatefulSet or DaemonSet; returns nil for kinds without a rollout.
  ///
  /// Source: the rules of `kubectl rollout status`.
  package init?(_ object: JSONValue) { self.init(object, excused: 0) }

  /// Whether a workload has a ready pod, and lacks only those that need one of the broken `nodes`.
  ///
  /// Those pods are on such a node, or must not share one of the others. Each `cordoned` node
  /// excuses one of the latter too.
  package static func isComplete(
    _ object: JSONValue,
    _ pods: [JSONValue],
    without nodes: Set<String>,
    cordoned: Set<String> = []
  )
    -> Bool
  {
    let stranded = pods.count { pod in
      let isReady = (pod["status"]?["conditions"]?.array ?? []).contains {
        $0["type"]?.string == "Ready" && $0["status"]?.string == "True"
      }
      let isReplaced =
        object["kind"]?.string == "Deployment" && pod["metadata"]?["deletionTimestamp"] != nil
      return !isReady && !isReplaced && nodes.contains(pod["spec"]?["nodeName"]?.string ?? "")
    }
    let homeless = pods.count { pod in
      let rules = pod["spec"]?["affinity"]?["podAntiAffinity"]
      return rules?["requiredDuringSchedulingIgnoredDuringExecution"] != nil
        && PodProblem(pod)?.kind == .unschedulable
    }
    return Rollout(object, excused: stranded + min(homeless, nodes.union(cordoned).count))?.missing
      == nil
  }

  private init?(_ object: JSONValue, excused: Int) {
    let (spec, status) = (object["spec"], object["status"])
    func count(_ name: String) -> Int { status?[name]?.integer ?? 0 }
    let wanted: Int
    let updated: Int
    let available: Int
    var old = 0
    switch object["kind"]?.string {
    case "Deployment":
      wanted = spec?["replicas"]?.integer ?? 1
      updated = count("updatedReplicas")
      available = count("availableReplicas")
      old = count("replicas") - updated
    case "StatefulSet":
      guard spec?["updateStrategy"]?["type"]?.string != "OnDelete" else { return nil }
      wanted = spec?["replicas"]?.integer ?? 1
      let isCurrent = status?["currentRevision"] == status?["updateRevision"]
      updated = isCurrent ? count("replicas") : count("updatedReplicas")
      available = count("readyReplicas")
    case "DaemonSet":
      guard spec?["updateStrategy"]?["type"]?.string != "OnDelete" else { return nil }
      wanted = count("desiredNumberScheduled")
      updated = count("updatedNumberScheduled")
      available = count("numberAvailable")
    default: return nil
    }
    podLabels = (spec?["selector"]?["matchLabels"]?.object ?? [:]).compactMapValues(\.string)
    let generation = object["metadata"]?["generation"]?.integer ?? 0
    let isSeen = count("observedGeneration") >= generation
    self.updated = isSeen ? updated : 0
    self.available = available
    let needed = max(wanted - excused, min(wanted, 1))
    missing =
      !isSeen
      ? "its controller has not seen it yet"
      : updated < needed
        ? "\(updated) of \(wanted) pods are up to date"
        : old > 0
          ? "\(old) pods of the old version still run"
          : available < needed ? "\(available) of \(wanted) pods are ready" : nil
  }
}
