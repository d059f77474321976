// SPDX-License-Identifier: Apache-2.0

import Artifacts
import ClusterAPI
import Components
import PKI
import Spec
import TestSupport
import TestTraits
import Testing
import Transport
import Values

@testable import Engine
@testable import Planner
@testable import Resources

/// How a run handles the answers of hosts.
///
/// The extensions have the tests, by topic.
@Suite(.needsPackages) struct ApplierTests {
  static let first = Resource.file(File(path: "/etc/first", text: "1", reason: "a test"))
  static let second = Resource.file(File(path: "/etc/second", text: "2", reason: "a test"))
  static let binary = Resource.binary(
    Binary(
      path: "/usr/bin/x",
      digest: Digest(of: "x"),
      size: 1,
      source: "/nowhere",
      reason: "a test"
    )
  )

  /// A run of one batch in each stage.
  struct Run {
    let applier: Applier
    let health: StageHealth
    let steps: [Step]

    func apply() async throws { try await applier.run(steps) }

    func wait(_ condition: Step.Condition, _ hosts: [String]) async throws {
      try await applier.run([Step(action: .wait(condition), hosts: hosts)])
    }
  }

  func applier(
    _ transports: [ScriptedTransport],
    resources: [Resource],
    next: [String: [Binary]] = [:],
    stages: [Stage] = [.prepare],
    state: StateDirectory,
    record: ObservedState.Record = ObservedState.Record(directory: ""),
    port: Int = 6443,
    pki: PKIBundle = PKIBundle(),
    timeout: Duration = .seconds(180),
    roles: Set<Role> = [.worker],
    servers: ClusterClients.SimulatedServers? = nil,
    events: @escaping EventSink = { _ in }
  ) -> Run {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1", port: port)),
      addons: AddonsSpec(dns: DNSSpec(type: DNSType.none)),
      hosts: transports.map {
        HostSpec(name: $0.host, ssh: nil, nodeIP: IPAddress(raw: 0x7F00_0001), roles: roles)
      }
    )
    let changes = resources.map {
      Change(id: $0.id, action: .create, summary: "new", reason: "a test")
    }
    let fleet = Fleet(
      members: zip(cluster.hosts, transports).map { Fleet.Member(spec: $0, transport: $1) }
    )
    let hosts = transports.map(\.host)
    let batch = hosts.map { HostPlan(host: $0, changes: changes) }
    let binaries = Dictionary(uniqueKeysWithValues: hosts.map { ($0, resources.map(\.id)) })
    var steps = stages.map { Step(action: .change(batch), hosts: hosts, stage: $0) }
    if resources.contains(where: { $0.id.kind == Binary.kind }) {
      steps.insert(Step(action: .sendBinaries(binaries), hosts: hosts), at: 0)
    }
    let clients = ClusterClients(
      cluster: cluster,
      pki: pki,
      forwards: PortForwards(fleet: fleet),
      simulated: servers
    )
    var observedState = ObservedState(cluster, record: record)
    observedState.nextBinaries = next
    observedState.hosts = hosts.map {
      HostState(
        host: $0,
        desired: resources.map { StagedResource(.prepare, $0) },
        observed: [:],
        changes: changes
      )
    }
    let applier = Applier(
      ObservedCluster(
        observedState: observedState,
        objects: ObjectReader(cluster: cluster, podSubnets: [:], clients: clients)
      ),
      StateReader(
        cluster: cluster,
        state: state,
        fleet: fleet,
        artifacts: ArtifactStore(cache: state.path),
        events: events,
        artifactEvents: { _ in }
      ),
      timeout: timeout
    )
    return Run(
      applier: applier,
      health: StageHealth(
        observedState: observedState,
        fleet: fleet,
        healthCheck: applier.healthCheck
      ),
      steps: steps
    )
  }

  /// A run that does not wait, on hosts whose API servers have these objects.
  func applier(
    _ hosts: [ScriptedTransport],
    state: StateDirectory,
    answering objects: [String: [JSONValue]]
  ) -> Run {
    applier(hosts, state: state, api: ClusterClients.answering(objects))
  }

  func applier(
    _ hosts: [ScriptedTransport],
    state: StateDirectory,
    api: @escaping ClusterClients.SimulatedServers
  ) -> Run {
    let admin = Credential(certificate: "", key: Sensitive(""))
    return applier(
      hosts,
      resources: [],
      state: state,
      pki: PKIBundle(
        authorities: [.cluster: admin, .etcd: admin],
        leaves: [.admin: admin, .etcdHealthcheckClient: admin]
      ),
      timeout: .zero,
      roles: [.controlPlane, .worker],
      servers: api
    )
  }

  func with(_ body: (StateDirectory) async throws -> Void) async throws {
    let scratch = try Scratch()
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "test")
    try state.create()
    try await body(state)
    scratch.remove()
  }

  /// The output of a host that completes every step.
  static func success(_ resources: [Resource]) -> ScriptResult {
    ScriptResult(
      exitCode: 0,
      standardOutput: resources.map { "kubewright-step ok \($0.id.token)\n" }.joined(),
      standardError: ""
    )
  }
}
