// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Resources
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

/// How the observed state interprets the output of binaries that the catalog does not know.
@Suite struct NewReleaseObservedStateTests {
  /// The numbers count minors after the newest known one.
  @Test(
    arguments: [
      (1, 1, "--v=1", nil), (1, 1, "--gone=1", "gone"), (1, 2, "--v=1", "reports that it is"),
      (0, 0, "--gone=1", nil),
    ] as [(Int, Int, String, String?)]
  )
  func refusalsEndTheRun(_ wanted: Int, _ reported: Int, _ flag: String, _ error: String?)
    async throws
  {
    let scratch = try Scratch()
    let known = Catalog.standard.newest.minor.minor
    let script = """
      #!/bin/sh
      case $* in
        *--gone*) echo 'Error: unknown flag: --gone' >&2; exit 1 ;;
        *--version*) echo 'Kubernetes v1.\(known + reported).0' ;;
      esac

      """
    let binary = Binary(
      path: "/usr/local/bin/kube-scheduler",
      digest: Digest(of: script),
      size: script.utf8.count,
      source: try scratch.write(script, to: "kube-scheduler", mode: 0o755),
      reason: ""
    )
    let unit = File(
      path: "/etc/systemd/system/kube-scheduler.service",
      text: "[Service]\nExecStart=\(binary.path) \\\n  \(flag)\n\n",
      reason: ""
    )
    let release = UnknownReleaseCheck(
      cluster: ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, known + wanted, 0)),
        controlPlane: ControlPlaneSpec(),
        hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.controlPlane])]
      ),
      events: { _ in }
    )
    let desired = [Resource.binary(binary), .file(unit)].map { StagedResource(.controlPlane, $0) }
    do {
      try await release.validateWithBinaries(["a": desired])
      #expect(error == nil)
    } catch let failure {
      #expect(error.map { "\(failure)".contains($0) } == true, "\(failure)")
    }
  }
}
