// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// The controller manager or the scheduler.
///
/// Each uses the API server on its own host, and is active on only one host at a time.
struct LeaderElectedComponent: Sendable {
  let component: KubernetesComponent
  /// The component's name in messages: `controller manager`.
  let noun: String
  let purpose: String
  let kubeconfig: String
  let leaf: LeafName
  /// The component's secure port, which has TLS and authentication.
  let port: String
  /// Whether every version has the flags for this port.
  let serving: Flag.Requirement
  /// Flags that the other component does not have.
  var own: [Flag] = []
  /// Files that the other component does not read.
  var reads: [Resource] = []
  /// Files that are on the host only for this component.
  var files: [Resource] = []
  /// See `Unit.awaiting`.
  var awaiting: String?

  func resources(_ context: HostContext) throws -> [StagedResource] {
    let name = component.rawValue
    let binary = try context.binary(name, reason: purpose)
    let credentials = try credentials(context)
    let file = Resource.file(
      try unit(context).serverFile(
        context,
        reason: "Starts the \(noun); `kubewright explain` explains each flag."
      )
    )
    var unit = Unit(
      name: "\(name).service",
      dependsOn: ([binary] + credentials.read + reads + files + [file]).dependencies,
      follows: credentials.followed.dependencies,
      reason: "The \(noun) runs, now and after a reboot."
    )
    unit.awaiting = awaiting
    unit.restartsWith = Self.server
    return
      ([binary] + credentials.files + files + [file] + AdoptionLeftovers.pod(of: name, context) + [
        .unit(unit)
      ])
      .staged(.controlPlane)
  }

  func renewable(_ context: HostContext) throws -> [StagedResource] {
    let credentials: Credentials = try credentials(context)
    var unit: Unit = credentials.unit("\(component.rawValue).service")
    unit.restartsWith = Self.server
    return (credentials.files + [.unit(unit)]).staged(.controlPlane)
  }

  /// The API server, whose restart also restarts the component.
  ///
  /// A component that outlives its API server reconnects with a delay, which grows with each
  /// restart, up to two minutes. Meanwhile it acts on its outdated cache: the controller manager
  /// sees no heartbeats, and marks healthy nodes and their pods as not ready.
  ///
  /// Source: the backoff in reflector.go of client-go; kubernetes/kubernetes#138698.
  private static let server = ResourceID(kind: Unit.kind, name: "\(APIServer.name).service")

  private func credentials(_ context: HostContext) throws -> Credentials {
    try context.access(
      at: kubeconfig,
      server: context.localAPIServer,
      user: "system:\(component.rawValue)",
      leaf: leaf,
      reason: "Credentials of the \(noun) for this host's API server."
    )
  }

  private func unit(_ context: HostContext) throws -> UnitFile {
    let name = component.rawValue
    let suites = TLSPolicy.cipherSuites.joined(separator: ",")
    func serves(_ flag: String, _ value: String) -> Flag {
      Flag(name: flag, value: value, need: serving)
    }
    let before: [Flag] = [
      .set("kubeconfig", kubeconfig),
      .ifKnown("authentication-kubeconfig", kubeconfig),
      .ifKnown("authorization-kubeconfig", kubeconfig),
      serves("bind-address", context.metricsAddress.description),
      serves("secure-port", asksWhoCalls(context) ? port : "0"),
      .ifKnown("port", "0"),
      .set("leader-elect", "true"),
    ]
    let after: [Flag] = [
      .set("profiling", "false"),
      serves("tls-min-version", TLSPolicy.minimumVersion),
      serves("tls-cipher-suites", suites),
    ]
    let user = UserSettings(context).flags(of: component)
    let hasSettings = !user.isEmpty || own.contains { $0.name == "config" }
    let arguments = try Arguments(component, at: context.minor, before + own + after, user: user)
    return UnitFile(
      name: "\(name).service",
      description: "Kubernetes \(noun)",
      after: ["network.target", "kube-apiserver.service"],
      command: ["\(Layout.binaries)/\(name)"] + arguments.words,
      service: UnitFile.alwaysRestarted + [("LimitNOFILE", "65536")] + UnitFile.confined
        + [("CapabilityBoundingSet", "")] + (hasSettings ? [Self.startupDelay] : [])
    )
  }

  /// Delays startup completion, so that the start fails if the component exits on a bad setting.
  ///
  /// `up` then stops at the first host. Nothing else would show the failure: the component does not
  /// tell systemd when it is ready, and the API works without it.
  private static let startupDelay = (key: "ExecStartPost", value: "/bin/sleep 5")

  /// Whether the port authenticates clients; otherwise it is disabled.
  private func asksWhoCalls(_ context: HostContext) -> Bool {
    Catalog.standard.has(flag: "authentication-kubeconfig", of: component, at: context.minor)
  }
}
