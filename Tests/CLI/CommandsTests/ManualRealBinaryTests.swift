// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import Testing

private let programs: String = ProcessInfo.processInfo.environment["KUBEWRIGHT_PROGRAMS"] ?? ""

/// Starts real binaries with the manual's fragments that configure them.
@Suite(
  .enabled(
    if: FileManager.default.fileExists(atPath: "\(programs)/etcd"),
    "KUBEWRIGHT_PROGRAMS has no etcd and Kubernetes"
  ),
  .serialized
)
struct ManualRealBinaryTests {
  static func fragments() throws -> [Manual.Fragment] {
    let settings =
      /\b(flags|featureGates|config|oidc|admissionPlugins|tokenIssuer|nodePorts|audit):/
    let blocks = try Manual.blocks().filter { $0.text.contains(settings) }
    let phrases = try Manual.phrases().filter { $0.text.contains(settings) }
      .filter { $0.text.contains(/^(kubernetes|controlPlane|etcd|network|hostDefaults):/) }
      .map { Manual.Fragment(description: $0.description, text: "spec: {\($0.text)}\n") }
    return blocks + phrases
  }

  @Test(arguments: try fragments())
  func theComponentsStart(fragment: Manual.Fragment) async throws {
    try #require(fragment.text.hasPrefix("spec:"), "begin the block with `spec:`")
    let kubewright = try CLIRunner()
    try await Self.write(fragment, to: kubewright.directory)
    let place: String = kubewright.directory.path
    let outcome = try await kubewright(
      "render",
      "--facts",
      "facts.json",
      "-o",
      "out",
      environment: ["XDG_CACHE_HOME": "\(place)/cache"]
    )
    try #require(outcome.code == 0, "\(outcome.errors)")
    // The control plane takes seconds to start, and does not read the settings of nodes.
    let isForControlPlane: Bool = fragment.text.contains(
      /\b(kubernetes|controlPlane|etcd|audit|nodePorts):/
    )
    for host in try FileManager.default.contentsOfDirectory(atPath: "\(place)/out/hosts") {
      let result = try await Command.run(
        ["sh", "\(Manual.root)/Tests/Fixtures/start-servers.sh", programs]
          + ["\(place)/out/hosts/\(host)/rootfs", "node"]
          + (isForControlPlane ? ["control-plane"] : [])
      )
      #expect(result.exitCode == 0, "\(host): \(result.output)\(result.error)")
    }
  }

  private static func write(_ fragment: Manual.Fragment, to place: Scratch) async throws {
    let version = try await Command.run("\(programs)/kubelet", "--version")
    let release = try #require(version.output.firstMatch(of: /v\d+\.\d+\.\d+/))
    let host = "{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}"
    try place.write(
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: manual}
      spec:
        kubernetes: {version: \(release.output)}
        artifacts: {sources: [{directory: programs}]}
        \(fragment.text.contains("\n  hosts:") ? "" : "hosts: [\(host)]")
      """,
      to: "base.yaml"
    )
    try place.write("extends: base.yaml\n\(fragment.text)", to: "cluster.yaml")
    let policy = URL(filePath: "\(Manual.root)/examples/clusters/company/audit.yaml")
    try place.write(Array(try Data(contentsOf: policy)), to: "audit.yaml")
    try RenderCommandTests.writeBinariesAndFacts(to: place)
  }
}
