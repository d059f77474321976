// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Facts
import Planner
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Engine

/// The data of an adopted cluster on a switch that a reload has left without services.
@Suite struct AdoptedDataTests {
  private static let probe = """
    kubewright-probe 1
    elf 7f454c4602010100000000000000000002003e00
    manifest
    end

    """

  /// Returns the directory that `up` continues with on a host that has data in `place`.
  ///
  /// A `service` that somebody else set up there names its directory.
  private static func directory(
    _ record: EtcdRecord,
    place: String?,
    service: Bool = false
  ) async throws -> String? {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))]
    )
    let host = ScriptedTransport(host: "a") { script in
      let isProbe = script.contains("kubewright-probe")
      let probe = service ? probe.replacing("manifest", with: "etcd-data /data\nmanifest") : probe
      let found = place.map { script.contains(" \($0)") ? "\($0)\n" : "" } ?? ""
      let output = isProbe ? probe : found
      return ScriptResult(exitCode: 0, standardOutput: output, standardError: "")
    }
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: cluster.name)
    try state.create()
    try state.record(etcd: record)
    let stateReader = StateReader(
      cluster: cluster,
      state: state,
      fleet: Fleet(members: [Fleet.Member(spec: cluster.hosts[0], transport: host)]),
      artifacts: ArtifactStore(cache: "\(scratch.path)/cache"),
      events: { _ in },
      artifactEvents: { _ in }
    )
    return try await stateReader.probe.all()["a"]?.facts.etcdData
  }

  private static func record(_ state: EtcdInitialCluster.State?, isFormed: Bool = true)
    -> EtcdRecord
  {
    EtcdRecord(
      !isFormed ? .none : state == nil ? .adopted : .running,
      initialClusters: state.map { ["a": EtcdInitialCluster(members: ["a"], state: $0)] } ?? [:],
      adoptedData: ["a": "/data"]
    )
  }

  @Test(
    "it is found in its directory, unless the host has joined again",
    arguments: [
      (record(nil), "/data", true), (record(nil), "/mnt/flash/kubernetes/data", true),
      (record(nil), nil, false), (record(nil), "/other", false), (record(.new), "/data", true),
      (record(.existing), "/data", false), (record(nil, isFormed: false), "/data", false),
      (EtcdRecord(.adopted), "/data", false),
    ] as [(EtcdRecord, String?, Bool)]
  )
  func found(_ record: EtcdRecord, place: String?, isFound: Bool) async throws {
    #expect(try await Self.directory(record, place: place) == (isFound ? place : nil))
  }

  /// A reset brings the previous service back, but does not start it.
  @Test(
    "the data of a service that is there does not return after a reset",
    arguments: [
      (record(nil), true), (record(.new), true), (record(.existing), false),
      (record(nil, isFormed: false), false),
      (
        EtcdRecord(
          .running,
          initialClusters: ["b": EtcdInitialCluster(members: ["b"], state: .new)],
          adoptedData: ["a": "/data"]
        ), false
      ),
    ]
  )
  func service(_ record: EtcdRecord, isFound: Bool) async throws {
    let directory = try await Self.directory(record, place: nil, service: true)
    #expect(directory == (isFound ? "/data" : nil))
  }

  @Test("a reset of one host does not make the data of the others forgotten")
  func forgotten() {
    let adopted = Self.record(nil).after(.reset(["b"], all: false))
    #expect(adopted.adoptedData(of: "a") == "/data")
    #expect(!adopted.after(.reset(["a", "b"], all: true)).isFormed)
    let running = Self.record(.new).after(.reset(["a"], all: false))
    #expect(!running.isFormed && running.initialClusters.isEmpty)
  }
}
