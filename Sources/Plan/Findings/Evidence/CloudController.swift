// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Spec
package import Values

/// A Deployment or DaemonSet that runs a cloud controller manager.
package struct CloudController: Sendable {
  /// Its namespace and name as arguments of kubectl: `-n kube-system deployment/NAME`.
  let arguments: String
  let isReady: Bool
  /// Why one of its pods does not run.
  package var problem: Failure?
  /// The lines of its log about nodes that it could not initialize, the oldest first.
  private var errors: [String] = []

  /// Source: controllers/node/node_controller.go of kubernetes/cloud-provider.
  private static let errorPrefix: String = "error syncing '"

  /// Returns nil for any other workload.
  ///
  /// Autoscalers also have the flag `--cloud-provider`, but do not tolerate the taint.
  package init?(_ workload: WorkloadView, kind: String) {
    let name: String = workload.name
    let pod: PodView = workload.template
    let words: [JSONValue] = pod.containers.flatMap {
      ($0["command"]?.array ?? []) + ($0["args"]?.array ?? [])
    }
    let hasFlag: Bool = words.contains { $0.string?.hasPrefix("--cloud-provider") == true }
    let tolerates: Bool = pod.tolerations.contains {
      $0["key"]?.string == CloudProvider.taintKey
    }
    guard name.contains("cloud-controller") || hasFlag && tolerates else { return nil }
    arguments = "-n \(workload.namespace) \(kind)/\(name)"
    isReady = workload.count(kind == "daemonset" ? "numberReady" : "readyReplicas") > 0
  }

  /// Keeps only the errors about nodes, because other lines may have secrets.
  package mutating func read(log: String) {
    errors += log.split(separator: "\n").compactMap { line in
      line.firstRange(of: Self.errorPrefix).map { String(line[$0.upperBound...]) }
    }
  }

  /// Returns its last error about a node.
  func error(about node: String) -> String? {
    let start: String = "\(node)': "
    return errors.last { $0.hasPrefix(start) }.map { String($0.dropFirst(start.count)) }
  }
}
