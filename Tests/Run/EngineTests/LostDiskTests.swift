// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Facts
import Planner
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

/// What a run does with a host that had /var/lib on a disk, and has lost it.
struct LostDiskTests {
  /// Returns the hosts that a run leaves out; a, b and c are servers, and d is a worker.
  private func skipped(losing lost: [String], for intent: Intent) throws -> [String] {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let hosts: [HostSpec] = ["a", "b", "c", "d"].enumerated().map { index, name in
      HostSpec(
        name: name,
        ssh: SSHSpec(address: name),
        nodeIP: IPAddress(raw: UInt32(index + 1)),
        roles: name == "d" ? [.worker] : [.etcd, .controlPlane]
      )
    }
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: hosts
    )
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: cluster.name)
    try state.create()
    try state.record(etcd: EtcdRecord(.running))
    try state.record(knownHosts: hosts.compactMap(KnownHost.init))
    var answers: Fleet.Outcomes<ProbeResult> = [:]
    for host in hosts {
      var facts = HostFacts(hostname: host.name, manifestCluster: "test")
      var disks = DataDisks()
      disks.mounts = [DataDisks.Mount("/var/lib")]
      facts.disks = disks
      try state.record(facts, of: host.name)
      // The manifest is on that disk, so the host looks like a new one.
      if lost.contains(host.name) {
        facts.disks = nil
        facts.manifestCluster = nil
      }
      answers[host.name] = .success(ProbeResult(facts: facts, manifest: ""))
    }
    let stateReader = StateReader(
      cluster: cluster,
      state: state,
      fleet: Fleet(members: []),
      artifacts: ArtifactStore(cache: "\(scratch.path)/cache"),
      events: { _ in },
      artifactEvents: { _ in }
    )
    let found: [String: Failure] = try stateReader.probe.skipped(by: answers, for: intent)
    #expect(found.values.allSatisfy { $0.what == "/var/lib is not mounted" })
    return found.keys.sorted()
  }

  @Test(arguments: [Intent.up, .renew], [["d"], ["a"], ["a", "d"]])
  func theHostIsLeftOut(intent: Intent, lost: [String]) throws {
    #expect(try skipped(losing: lost, for: intent) == lost)
  }

  @Test(arguments: [(Intent.up, ["a", "b", "c"]), (.restore, ["a"]), (.rotate, ["a"])])
  func aRunThatNeedsTheHostIsRefused(intent: Intent, lost: [String]) {
    let failures = #expect(throws: Failures.self) { try skipped(losing: lost, for: intent) }
    #expect(failures?.failures.compactMap(\.host) == lost)
  }

  @Test func aBackupGoesOn() throws {
    #expect(try skipped(losing: ["a", "b", "c"], for: .backUp).isEmpty)
  }
}
