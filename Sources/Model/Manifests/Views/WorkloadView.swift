// SPDX-License-Identifier: Apache-2.0

package import Values

/// A Deployment, StatefulSet, DaemonSet, ReplicaSet or Job.
package struct WorkloadView: KubernetesObject {
  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  package var template: PodView { PodView(spec["template"] ?? .null) }
  /// The labels that select its pods.
  package var podLabels: [String: String] { spec["selector"]?["matchLabels"]?.textsByKey ?? [:] }
  /// How many pods the spec asks for; a DaemonSet has that number in its status.
  package var replicas: Int { max(spec["replicas"]?.integer ?? 1, 0) }
  /// Whether its controller has seen the current spec.
  package var isObserved: Bool { count("observedGeneration") >= generation }
  /// Whether this is a Job that must not start pods.
  package var isSuspended: Bool { spec["suspend"] == true }

  /// Returns a counter of its status, such as `readyReplicas`, which the API omits if it is 0.
  package func count(_ name: String) -> Int { min(max(status[name]?.integer ?? 0, 0), 1 << 31) }
}
