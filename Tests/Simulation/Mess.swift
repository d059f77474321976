// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Values

extension Simulation {
  /// Runs `steps` on a tidy cluster and on a messy one, whose hosts and credentials must end alike.
  ///
  /// With `isRollingOut`, the last `up` has changed the crashing Deployment, so every later one fails.
  package static func inMess(_ steps: [Step], isRollingOut: Bool) async -> Result {
    await inScratch { directory in
      var tidy = SequenceRunner(directory: "\(directory)/tidy")
      tidy.settings.hasApplications = true
      let all: Set<Role> = [.etcd, .controlPlane, .worker]
      let beginning: [Step] = [
        .roles("a", all), .roles("b", [.worker]), .roles("c", [.worker]), .roles("d", [.worker]),
        .up,
        .pods(3, budget: 1), .run(.backUp, killedAfter: nil),
      ]
      for step in beginning { await tidy.take(step) }
      // The copy is also a second operator, in another directory.
      var messy = await tidy.copy(in: "\(directory)/messy")
      await messy.world.makeMess(cordoning: "b")
      messy.settings.hasStuckRollout = isRollingOut
      if isRollingOut {
        try? messy.owner.state.update { $0.pendingRollouts = ["Deployment.apps default crashing"] }
      }
      for step in steps {
        await tidy.take(step)
        await messy.take(step)
        let expected = await tidy.infrastructure
        let found = await messy.infrastructure
        if expected != found {
          messy.violate(
            .applicationsBlockNothing,
            "\(step): \(Set(found).symmetricDifference(expected).sorted())"
          )
        }
      }
      await messy.world.tidyUp(uncordoning: "b")
      messy.settings.hasStuckRollout = false
      return await messy.end()
    }
  }
}

extension SequenceRunner {
  fileprivate var infrastructure: [String] {
    get async {
      let hosts = await world.hosts.values.flatMap { host in
        host.disk.manifest.map { "\(host.name) \($0.id)" }
          + host.services.keys.map { "\(host.name) runs \($0)" }
          + ["\(host.name) \(String(describing: host.binary("kubelet")))"]
      }
      let nodes = await world.registered(spec: Set(roles.keys)).map { "node \($0)" }
      let keys = owner.credentials.present
      return (hosts + nodes).sorted() + [
        "unfinished \(String(describing: owner.interrupted)) \(String(describing: recovery))",
        "keys \(keys.keys) \(keys.tokens.present) \(keys.renewals.values.sorted())",
      ]
    }
  }
}

extension World {
  static let applications = """
    {apiVersion: apps/v1, kind: Deployment, metadata: {name: crashing, namespace: default}, spec: {replicas: 1}}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: canary, namespace: default}
    spec: {updateStrategy: {rollingUpdate: {partition: 1}}}
    ---
    {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: default}, data: {color: blue}}

    """

  private static let policy =
    "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/team"

  /// The policy demands a label on Deployments and config maps of applications.
  func violatesPolicy(_ object: JSONValue, in store: Int) -> Bool {
    etcds[store].objects[Self.policy] != nil && object["metadata"]?["namespace"] == "default"
      && ["Deployment", "ConfigMap"].contains(object["kind"]?.string)
      && object["metadata"]?["labels"]?["team"] == nil
  }

  fileprivate func makeMess(cordoning node: String) {
    patch(
      "/apis/apps/v1/namespaces/default/deployments/crashing",
      ["status": ["availableReplicas": 0]]
    )
    patch(
      "/apis/apps/v1/namespaces/default/statefulsets/canary",
      ["status": ["currentRevision": "a", "updateRevision": "b"]]
    )
    patch("/api/v1/namespaces/default/configmaps/settings", ["data": ["color": "red"]])
    patch("/api/v1/nodes/\(node)", ["spec": ["unschedulable": true]])
    for store in etcds.indices where !etcds[store].pods.isEmpty {
      etcds[store].objects[Self.policy] = [:]
      etcds[store].pods[0].isJob = true
    }
  }

  fileprivate func tidyUp(uncordoning node: String) {
    patch(
      "/apis/apps/v1/namespaces/default/deployments/crashing",
      ["status": ["availableReplicas": 1]]
    )
    patch("/api/v1/nodes/\(node)", ["spec": ["unschedulable": .null]])
    for store in etcds.indices { etcds[store].objects[Self.policy] = nil }
  }

  private func patch(_ path: String, _ patch: JSONValue) {
    for store in etcds.indices {
      etcds[store].objects[path] = etcds[store].objects[path]?.merging(patch)
    }
  }
}
