// SPDX-License-Identifier: Apache-2.0

import EKSDiagnosis
package import Facts
package import Planner
package import Resources
package import Spec
package import Transport
package import Values

/// The operations that a run performs on one host.
///
/// `ScriptedHost` implements them with shell scripts. Simulated hosts implement them directly.
package protocol HostAccess: Sendable {
  /// Reads the host's facts and its manifest.
  func probe() async throws -> ProbeResult

  /// Reads the state of `resources`, and the problems that `connection` finds.
  func observe(
    _ resources: [Resource],
    _ connection: ConnectionCheck?
  ) async throws -> (found: [ResourceID: Observation], faults: [Failure])

  /// Returns the `binaries` that the host's cache lacks.
  ///
  /// `desired` has all resources of the host.
  func missing(_ binaries: [Binary], desired: [Resource]) async throws -> [Binary]

  /// Changes the host, and reports each step.
  func apply(
    _ request: ApplyRequest,
    _ events: @escaping EventSink,
    onStep: @Sendable (StepEvent) async -> Void
  ) async throws -> ScriptResult

  /// Removes everything that `manifest` lists, and reports each step.
  func reset(
    _ manifest: [ManifestEntry],
    of cluster: String,
    _ events: @escaping EventSink,
    onStep: @Sendable (StepEvent) async -> Void
  ) async throws -> ScriptResult

  /// When a service started; nil if it does not run.
  func start(of service: String) async throws -> ServiceStart?

  /// Whether kube-proxy has written its rules for all IP families of `network`.
  func proxySync(in network: NetworkSpec) async throws -> ProxySync

  /// Tries a TCP connection from the host to each `ADDRESS:PORT`.
  func connect(to targets: [String]) async throws -> [Connection]

  /// The ID of the host's current boot; nil while it shuts down.
  func bootID() async throws -> String?

  /// Updates or reboots the host.
  func run(_ work: OSMaintenance, of cluster: String, _ events: @escaping EventSink) async throws
    -> ScriptResult
}

/// A host that runs scripts over its transport.
struct ScriptedHost: HostAccess {
  let transport: any Transport

  private static let readDeadline = Duration.seconds(60)

  /// How long the script of one stage may run.
  private static let changeDeadline = Duration.seconds(900)

  private func read(_ script: String) async throws -> ScriptResult {
    try await transport.run(script: script, deadline: Self.readDeadline, onLine: { _ in })
  }

  func probe() async throws -> ProbeResult {
    let asked = Probe.clock()
    let result = try await read(Probe.script())
    // Throw `.deadline`, so that a run can skip this host like one that does not answer at all.
    guard result.exitCode != Probe.silentSystemd else {
      throw Failure(
        .deadline,
        host: transport.host,
        "systemd does not answer",
        why: result.standardError,
        remedy: "if `systemctl status` still fails on the host, reboot it"
      )
    }
    guard result.exitCode == 0 else {
      throw Failure(
        .preflight,
        host: transport.host,
        "the probe failed (exit \(result.exitCode))",
        why: result.standardError,
        remedy: "set ssh.user to root, or to a user who may run sudo"
      )
    }
    let probe: ProbeResult = try Probe.parse(result.standardOutput, asked: asked)
    // The image holds the manifest and data. Unmounted, the switch would look like a new machine.
    guard probe.facts.flash?.home != .unmountedImage else {
      throw Failure(
        .deadline,
        host: transport.host,
        "has not mounted \(FlashImage.path)",
        why: "the switch is still booting, or /mnt/flash/rc.eos has not mounted the image",
        remedy: "wait for the boot, or run on the switch: sudo mount -o loop \(FlashImage.path) "
          + FlashImage.mountPoint
      )
    }
    return probe
  }

  func observe(
    _ resources: [Resource],
    _ connection: ConnectionCheck?
  ) async throws -> (found: [ResourceID: Observation], faults: [Failure]) {
    let result = try await read((connection?.script ?? "") + HostScript.observe(resources))
    guard result.exitCode == 0 else {
      throw Failure(
        .step,
        host: transport.host,
        "cannot read the host's current state (exit \(result.exitCode))",
        why: result.standardError
      )
    }
    let (faults, rest) = try connection?.read(result.standardOutput) ?? ([], result.standardOutput)
    return (try HostScript.parse(observations: rest), faults)
  }

  func missing(_ binaries: [Binary], desired: [Resource]) async throws -> [Binary] {
    let result = try await read(HostScript.cached(binaries.map(\.digest), desired: desired))
    guard result.exitCode == 0 else {
      throw Failure(
        .step,
        host: transport.host,
        "cannot read the host's cache of binaries",
        why: result.standardError
      )
    }
    let present = HostScript.parse(digests: result.standardOutput)
    return binaries.filter { !present.contains($0.digest) }
  }

  func apply(
    _ request: ApplyRequest,
    _ events: @escaping EventSink,
    onStep: @Sendable (StepEvent) async -> Void
  ) async throws -> ScriptResult {
    // Each unit may take all of `--timeout`, and the script must outlast them to report their logs.
    let units: Int = request.changes.count { $0.id.kind == Unit.kind }
    return try await transport.runLocked(
      HostScript.apply(request),
      deadline: Self.changeDeadline + transport.minimumTimeout.limit(.zero) * units,
      events: events
    ) { line in
      if let event = HostScript.parse(resultLine: line) { await onStep(event) }
    }
  }

  func reset(
    _ manifest: [ManifestEntry],
    of cluster: String,
    _ events: @escaping EventSink,
    onStep: @Sendable (StepEvent) async -> Void
  ) async throws -> ScriptResult {
    try await transport.runLocked(
      HostScript.reset(cluster: cluster, manifest: manifest),
      deadline: .seconds(300),
      events: events
    ) { line in
      if let event = HostScript.parse(resultLine: line) { await onStep(event) }
    }
  }

  func start(of service: String) async throws -> ServiceStart? {
    ServiceStart(answer: try await read(ServiceStart.script(for: service)).standardOutput)
  }

  func proxySync(in network: NetworkSpec) async throws -> ProxySync {
    ProxySync(answer: try await read(ProxySync.script()).standardOutput, network: network)
  }

  func connect(to targets: [String]) async throws -> [Connection] {
    Connection.results(of: targets, in: try await read(Connection.script(targets)).standardOutput)
  }

  package func bootID() async throws -> String? {
    let result = try await read(OSMaintenance.bootScript)
    guard result.exitCode == 0 else { return nil }
    return result.standardOutput.split(separator: "\n").last.map(String.init)
  }

  package func run(_ work: OSMaintenance, of cluster: String, _ events: @escaping EventSink)
    async throws -> ScriptResult
  {
    let deadline: Duration =
      if case .updatePackages = work { .seconds(3600) } else { Self.readDeadline }
    return try await transport.runLocked(
      work.script(cluster: cluster),
      deadline: deadline,
      events: events
    ) { _ in }
  }
}
