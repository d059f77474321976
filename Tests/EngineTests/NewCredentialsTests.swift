// SPDX-License-Identifier: Apache-2.0

import Planner
import Resources
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Engine

/// Hybrid nodes whose kubelets use new AWS credentials only minutes later.
@Suite struct NewCredentialsTests {
  @Test("a host tries its new AWS credentials at once", arguments: [0, 1])
  func tried(exitCode: Int) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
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
    let controlPlane = workers.controlPlane
    let state = StateFolder(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "workers")
    let applier = Applier(
      survey: Survey(
        cluster: workers.cluster,
        facts: [:],
        manifests: [:],
        controlPlane: controlPlane,
        hosts: [],
        objects: ObjectPlanner(
          cluster: workers.cluster,
          podSubnets: [:],
          clients: controlPlane.clients
        ),
        plan: ClusterPlan(cluster: "workers", version: "", credentials: [], stages: [])
      ),
      fleet: workers.fleet,
      gate: Gate(clients: controlPlane.clients, grace: .zero, events: { _ in }),
      state: state,
      journal: Journal(folder: state, run: "1"),
      events: { _ in }
    )
    func confirm(_ paths: String...) async throws {
      let changes = paths.map { path in
        let parts = path.split(separator: ":").map(String.init)
        let id = ResourceID(kind: parts[0], name: parts[1])
        return Change(id: id, action: .update, summary: "", reason: "")
      }
      try await applier.confirmCredentials(of: [HostPlan(host: "a", changes: changes)])
    }
    let file = "file:/etc/kubernetes/aws-config"
    // The gate tests a kubelet that restarts.
    try await confirm(file, "unit:kubelet.service")
    try await confirm("file:/etc/kubernetes/kubelet.conf")
    #expect(await scripts.entries == [])
    if exitCode == 0 {
      try await confirm(file)
    } else {
      let failures = try await #require(throws: Failures.self) { try await confirm(file) }
      #expect(failures.failures.last?.what.contains("the credential command fails") == true)
    }
    #expect(await scripts.entries == ["a run"])
  }

  @Test(
    "a node without a valid certificate keeps no other from its changes",
    arguments: [true, false]
  )
  func leftOut(isNode: Bool) async throws {
    let folder = try Scratch()
    defer { folder.remove() }
    let made = try await Command.run(
      ["openssl", "req", "-x509", "-nodes", "-days", "90", "-subj", "/CN=a"]
        + ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        + ["-keyout", "\(folder.path)/a.key", "-out", "\(folder.path)/a.crt"]
    )
    try #require(made.exitCode == 0, "\(made.error)")
    let program = "elf 7f454c4602" + String(repeating: "00", count: 13) + "3e00"
    func host(_ name: String, isNode: Bool) -> ScriptedTransport {
      let manifest = isNode ? "kubewright-manifest 1 workers\n" : ""
      let output = "kubewright-probe 1\n\(program)\nfree-kib 9999999\nmanifest\n\(manifest)end\n"
      return ScriptedTransport(host: name) { _ in
        ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
      }
    }
    var workers = EKSWorkers([host("a", isNode: true), host("b", isNode: isNode)])
    workers.cluster.controlPlane.eks?.hybrid = HybridSpec(certificates: folder.path)
    let (found, skipped) = try await workers.surveyor(in: folder).probeAvailable()
    #expect(found.keys.sorted() == (isNode ? ["a"] : ["a", "b"]))
    #expect(skipped.mapValues(\.what) == (isNode ? ["b": "\(folder.path)/b.crt is missing"] : [:]))
  }
}
