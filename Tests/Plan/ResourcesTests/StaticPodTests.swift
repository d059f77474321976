// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// Static pods of kubeadm, whose binaries become services.
@Suite(.needsRoot) struct StaticPodTests {
  private static let manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml"
  private static let kept = "/var/lib/kubewright/former/kube-scheduler.yaml"

  @Test(arguments: Userland.allCases)
  func `the manifest is kept aside, also after an interruption`(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let desired: [Resource] = [
      .staticPod(StaticPod(binary: "kube-scheduler", reason: "becomes a service"))
    ]
    try sandbox.write("kind: Pod\n", to: Self.manifest)
    try await sandbox.converge(desired)
    #expect(sandbox.text(of: Self.manifest) == nil)
    #expect(sandbox.text(of: Self.kept) == "kind: Pod\n")
    // The run before stopped when it had taken the manifest away.
    try sandbox.write("kind: Other\n", to: "/var/lib/kubewright/ending/kube-scheduler.yaml")
    try await sandbox.converge(desired)
    #expect(sandbox.text(of: Self.kept) == "kind: Other\n")
    #expect(sandbox.text(of: "/var/lib/kubewright/ending/kube-scheduler.yaml") == nil)
  }
}
