// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import Testing

struct ArtifactsCheckTests {
  private struct Row: Decodable {
    var name: String
    var state: String
    var location: String
  }

  /// The empty directory has no binaries, so the error names the architecture that was understood.
  @Test(arguments: [("i386", "for Kubernetes v1.20.2 on 386"), ("x87", "'x87' is not one of")])
  func takesDebiansNamesOfArchitectures(name: String, message: String) async throws {
    let kubewright = try CLIRunner()
    let outcome = try await kubewright(
      "artifacts",
      "fetch",
      "--kubernetes=v1.20.2",
      "--arch=\(name)",
      "--directory=.",
      environment: ["XDG_CACHE_HOME": kubewright.directory.path]
    )
    #expect(outcome.errors.contains(message))
  }

  /// Everything that the spec names is on this machine, and nothing listens there.
  @Test func asksTheMirrorsOfTheSpec() async throws {
    let kubewright = try CLIRunner()
    try kubewright.directory.write(
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: one}
      spec:
        kubernetes: {version: v1.34.3}
        addons: {dns: {type: none}}
        network: {policy: none}
        artifacts: {sources: [{directory: programs}, {mirror: "http://127.0.0.1:1"}]}
        manifests: [pod.yaml]
        registries:
          - {name: "127.0.0.1:1", mirrors: ["127.0.0.1:2/cache"]}
          - {name: "127.0.0.1:2", protocol: http}
        hosts:
          - {name: a, nodeIP: 10.0.0.1, roles: [etcd, control-plane, worker]}

      """,
      to: "cluster.yaml"
    )
    try kubewright.directory.write(
      """
      {apiVersion: v1, kind: Pod, metadata: {name: a},
       spec: {containers: [{name: a, image: "127.0.0.1:1/a:1"}]}}
      """,
      to: "pod.yaml"
    )
    for image in ["pause", "busybox"] {
      try kubewright.directory.write("", to: "programs/\(image).tar")
    }
    let outcome = try await kubewright(
      "artifacts",
      "check",
      "--arch",
      "amd64",
      "-o",
      "json",
      environment: [
        "XDG_CACHE_HOME": kubewright.directory.path, "https_proxy": "http://127.0.0.1:1",
      ]
    )
    #expect(outcome.code == 1)
    #expect(
      outcome.errors.contains(
        "2 found, 0 with a different digest, 0 missing, 8 could not be checked"
      ),
      "\(outcome.errors)"
    )
    let rows = try JSONDecoder().decode([Row].self, from: Data(outcome.output.utf8))
    #expect(rows.filter { $0.state == "found" }.map(\.name) == ["pause.tar", "busybox.tar"])
    #expect(rows.last?.location == "http://127.0.0.1:2/v2/cache/a/manifests/1")
  }
}
