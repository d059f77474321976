// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import Spec
import Values

/// Checks the optional add-ons by using them.
struct AddonChecks: Sendable {
  let cluster: ClusterSpec
  let pods: TestPods
  /// The names of the nodes that run pods.
  let ready: Set<String>
  let retries: RetryWindow

  func run() async throws -> [Check] {
    guard cluster.manages(.addons), !cluster.hosts(with: .worker).isEmpty else { return [] }
    var checks: [Check] = []
    if cluster.addons.metrics == .metricsServer { checks.append(try await metrics()) }
    if cluster.addons.storage == .localPath { checks.append(try await volume()) }
    return checks
  }

  /// Checks that every API server reaches metrics-server, and metrics-server every kubelet.
  private func metrics() async throws -> Check {
    try await Check.run("metrics", "CPU and memory of each node", retries: retries) {
      guard !ready.isEmpty else { throw CheckFailure.noPods }
      for host in cluster.hosts(with: .controlPlane) {
        try await pods.clients.withAPI(of: host.name) {
          try await Self.checkMetrics(of: ready, $0, server: host.name)
        }
      }
      return "known for \(ready.count) nodes"
    }
  }

  /// - Throws: `CheckFailure` if an API server's answer lacks nodes in `ready`.
  static func checkMetrics(of ready: Set<String>, _ api: KubernetesAPI, server: String) async throws
  {
    let nodes: [JSONValue]
    do {
      nodes = try await api.list("/apis/metrics.k8s.io/v1beta1/nodes")
    } catch let failure as Failure where failure.status != nil {
      let answer: String = TerminalText.escape(failure.why ?? failure.what)
      throw CheckFailure("the API server on \(server) answers \(answer)", isTransient: true)
    }
    let measured =
      nodes
      .filter { $0["usage"]?["cpu"]?.string != nil && $0["usage"]?["memory"]?.string != nil }
      .map { ObjectView($0).name }
    let missing = ready.subtracting(measured).sorted()
    guard missing.isEmpty else {
      throw CheckFailure("missing for \(missing.joined(separator: ", "))", isTransient: true)
    }
  }

  /// Checks the default storage class, which most claims use.
  private func volume() async throws -> Check {
    try await Check.run("storage", "a pod with a PersistentVolumeClaim") {
      guard !ready.isEmpty else { throw CheckFailure.noPods }
      let claim: JSONValue = [
        "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": ["name": "volume"],
        "spec": [
          "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Mi"]],
        ],
      ]
      _ = try await pods.clients.withAnyAPI {
        try await $0.ensure(
          claim,
          in: "/api/v1/namespaces/\(pods.namespace)/persistentvolumeclaims"
        )
      }
      try await pods.create(
        TestPod(
          name: "volume",
          candidates: ready.sorted(),
          script: "echo kept >/data/file && cat /data/file",
          claim: "volume"
        )
      )
      let ended = try await pods.ended("volume")
      let log = try await pods.log(of: "volume")
      guard log == "kept\n" else {
        throw CheckFailure("cannot write to its volume: \(log.suffix(200))")
      }
      return "wrote to its volume on \(ended.node ?? "")"
    }
  }
}
