// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import TestSupport
import TestTraits
import Testing
import Transport
import Values

@testable import Engine
@testable import Spec

/// Hybrid nodes whose kubelets use new AWS credentials only minutes later.
@Suite(.needsPackages) struct NewCredentialsTests {
  @Test("a host tries its new AWS credentials at once", arguments: [0, 1])
  func tried(exitCode: Int) async throws {
    let scripts = Recording()
    let workers = EKSWorkers([
      ScriptedTransport(host: "a", record: scripts) { _ in
        ScriptResult(
          exitCode: 0,
          standardOutput: "kubewright-join 1\ncurl yes\ncredential \(exitCode)\ntoken eks\nend\n",
          standardError: ""
        )
      }
    ])
    let healthCheck = HealthCheck(clients: workers.clients, grace: .zero, events: { _ in })
    let health = StageHealth(
      observedState: ObservedState(workers.cluster),
      fleet: workers.fleet,
      healthCheck: healthCheck
    )
    if exitCode == 0 {
      try await health.confirmCredentials(of: ["a"])
    } else {
      let failures = try await #require(throws: Failures.self) {
        try await health.confirmCredentials(of: ["a"])
      }
      #expect(failures.failures.last?.what.contains("the credential command fails") == true)
    }
    #expect(await scripts.entries == ["a run"])
  }

  @Test(
    "a node without a valid certificate keeps no other from its changes",
    arguments: [true, false]
  )
  func leftOut(isNode: Bool) async throws {
    let directory = try Scratch()
    defer { directory.remove() }
    let made = try await Command.run(
      ["openssl", "req", "-x509", "-nodes", "-days", "90", "-subj", "/CN=a"]
        + ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        + ["-keyout", "\(directory.path)/a.key", "-out", "\(directory.path)/a.crt"]
    )
    try #require(made.exitCode == 0, "\(made.error)")
    let script = "elf 7f454c4602" + String(repeating: "00", count: 13) + "3e00"
    func host(_ name: String, isNode: Bool) -> ScriptedTransport {
      let manifest = isNode ? "kubewright-manifest 1 workers\n" : ""
      let output = "kubewright-probe 1\n\(script)\nfree-kib 9999999\nmanifest\n\(manifest)end\n"
      return ScriptedTransport(host: name) { _ in
        ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
      }
    }
    var workers = EKSWorkers([host("a", isNode: true), host("b", isNode: isNode)])
    workers.cluster.controlPlane.eks?.hybrid = HybridSpec(certificates: directory.path)
    let probe = workers.stateReader(in: directory).probe
    let skipped = try probe.skipped(by: try await probe.each())
    #expect(
      skipped.mapValues(\.what) == (isNode ? ["b": "\(directory.path)/b.crt is missing"] : [:])
    )
  }
}
