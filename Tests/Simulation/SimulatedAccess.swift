// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import Planner
import Resources
import Spec
import Transport
import Values

/// The connection to a simulated host.
struct SimulatedAccess: HostAccess, Transport {
  let world: World
  let host: String
  /// With an open group, the address and the host key decide which machine answers.
  var login: HostSpec?

  /// Returns the name of the machine in the world; with a `login`, the request takes time.
  private func machine(after duration: Duration = .milliseconds(50)) async throws -> String {
    guard let login else { return host }
    try await SerialScheduler.current?.sleep(exactly: duration)
    return try await world.logIn(to: login)
  }

  private func answering() async throws -> SimulatedHost {
    let name = try await machine()
    guard let found = await world.hosts[name], found.isUp else {
      throw Failure(.unreachable, host: host, "no route to host", remedy: "start the host")
    }
    return found
  }

  func probe() async throws -> ProbeResult {
    let found = try await answering()
    return ProbeResult(facts: found.facts, manifest: found.manifestText)
  }

  func observe(
    _ resources: [Resource],
    _ connection: ConnectionCheck?
  ) async throws -> (found: [ResourceID: Observation], faults: [Failure]) {
    let found = try await answering()
    let observations = resources.map { ($0.id, found.observe($0)) }
    return (Dictionary(observations, uniquingKeysWith: { first, _ in first }), [])
  }

  func missing(_ binaries: [Binary], desired: [Resource]) async throws -> [Binary] {
    _ = try await answering()
    return []
  }

  func apply(
    _ request: ApplyRequest,
    _ events: @escaping EventSink,
    onStep: @Sendable (StepEvent) async -> Void
  ) async throws -> ScriptResult {
    let isSlow = await world.pool?.machines[host]?.defect == .slow
    let steps = try await world.apply(request, to: machine(after: .seconds(isSlow ? 120 : 1)))
    for case let step? in steps { await onStep(StepEvent(phase: .ok, id: step)) }
    return ScriptResult(
      exitCode: steps.contains(nil) ? 1 : 0,
      standardOutput: "",
      standardError: "it failed"
    )
  }

  func reset(
    _ manifest: [ManifestEntry],
    of cluster: String,
    _ events: @escaping EventSink,
    onStep: @Sendable (StepEvent) async -> Void
  ) async throws -> ScriptResult {
    try await world.removeCluster(from: machine())
    return ScriptResult(exitCode: 0, standardOutput: "", standardError: "")
  }

  func start(of service: String) async throws -> ServiceStart? {
    guard try await answering().runs(service) else { return nil }
    return ServiceStart(earliest: "1", latest: "1", age: .seconds(3600))
  }

  func proxySync(in network: NetworkSpec) async throws -> ProxySync {
    try await answering().runs("kube-proxy") ? .synced : .silent
  }

  func connect(to targets: [String]) async throws -> [Connection] {
    _ = try await answering()
    return targets.map { _ in .open }
  }

  func bootID() async throws -> String? { try await answering().facts.bootID }

  func run(_ work: OSMaintenance, of cluster: String, _ events: @escaping EventSink) async throws
    -> ScriptResult
  {
    if case .reboot(let boot) = work { try await world.reboot(machine(), from: boot) }
    return ScriptResult(exitCode: 0, standardOutput: "", standardError: "")
  }

  // MARK: Scripts

  func run(
    script: String,
    deadline: Duration,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    let script: String = script.unguarded
    let name = try await machine()
    if login != nil, let call = World.sharedStateCall(in: script) {
      return try await world.runShared(call, on: name, onLine: onLine)
    }
    if login != nil { try await world.runMemberScript(script, on: name) }
    if script == JoinScript.confirmation { return await world.confirmation(on: name) }
    if login != nil, script.suffix(40).contains(PodRoutes.unit) {
      try await world.shareLists(by: script, on: name)
    }
    if script.hasPrefix("identify ") {
      _ = try await answering()
      try await world.identify(name, by: script)
    }
    if script.contains("etcd") { _ = try await answering() }
    return try await world.run(script, on: name)
  }

  func stream(script: String, _ data: ScriptData, deadline: Duration) async throws -> ScriptResult {
    throw Failure(.internalError, host: host, "this host has no volumes")
  }

  func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: FileMode,
    onProgress: @Sendable (Int) async -> Void
  ) async throws {
    _ = try await answering()
    try await world.upload(file, to: path, on: machine())
  }

  /// The number of the host is in front of the port's five digits.
  func forward(to address: String, port: Int) async throws -> Int {
    (address.split(separator: ".").last.flatMap { Int($0) } ?? 0) * 100_000 + port
  }

  func privateForward(to address: String, port: Int) async throws -> String? { "/nonexistent" }

  func close() async {}
}
