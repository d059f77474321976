// SPDX-License-Identifier: Apache-2.0

import PKI
package import Planner
package import Resources
import Spec
import Transport
import Values

extension Fleet {
  /// Returns the same connections, whose scripts run only on the machines that `observedState` expects.
  package func guarded(by observedState: ObservedState) -> Fleet {
    Fleet(
      members: members.map { $0.guarded(by: observedState.hostGuard(for: $0.spec.name)) },
      width: width
    )
  }
}

extension Fleet.Member {
  /// Returns the same connection with a check before each script, in the same round trip.
  package func guarded(by expected: HostGuard) -> Self {
    Self(
      spec: spec,
      transport: GuardedTransport(inner: transport, expected: expected),
      // With nil, `Member` creates a new `ScriptedHost` that uses the guarded transport.
      access: access is ScriptedHost ? nil : access
    )
  }
}

extension StateReader {
  /// Returns guarded connections for a command that does not probe hosts.
  ///
  /// Before each script, they check that the machine belongs to this cluster under the expected
  /// host name.
  package func guardedFleet() -> Fleet {
    fleet.guarded(
      by: ObservedState(cluster, record: ObservedState.Record(directory: state.path, owner: owner))
    )
  }

  /// Returns a connection that checks which cluster owns the machine, but not which host it is.
  package func owned(_ member: Fleet.Member) -> Fleet.Member {
    member.guarded(by: HostGuard(cluster: cluster.name, owner: owner, machine: .any))
  }

  /// The CA digest that marks a host as belonging to this cluster.
  ///
  /// It is nil if the CA is missing or damaged. That error is reported when the credentials are
  /// loaded.
  var owner: Digest? { cluster.manages(.keys) ? try? store.owner() : nil }
}

extension ScriptResult {
  /// - Throws: `Failure` (`preflight`) if a `HostGuard` has kept the script from running.
  func requireExpectedMachine(_ host: String) throws {
    guard exitCode == HostScript.foreignExitCode,
      standardOutput.split(separator: "\n").contains(HostGuard.refusal[...])
    else { return }
    throw Failure(
      .preflight,
      host: host,
      "is not the machine that this spec and this state directory expect",
      why: standardError,
      remedy: "check its address in the spec; `kubewright plan` shows details"
    )
  }
}

/// A transport that runs the `HostGuard` check before every script.
///
/// Uploads are not checked: a checked script precedes each upload, and another checked script uses
/// the file.
private struct GuardedTransport: Transport {
  let inner: any Transport
  let expected: HostGuard

  var host: String { inner.host }
  var minimumTimeout: MinimumTimeout { inner.minimumTimeout }

  func run(script: String, deadline: Duration, onLine: @Sendable (String) async -> Void)
    async throws -> ScriptResult
  {
    let text: String = expected.checked(script)
    let result: ScriptResult = try await inner.run(script: text, deadline: deadline, onLine: onLine)
    try result.requireExpectedMachine(host)
    return result
  }

  func stream(script: String, _ data: ScriptData, deadline: Duration) async throws -> ScriptResult {
    try await inner.stream(script: expected.checked(script), data, deadline: deadline)
  }

  func upload(
    file: String,
    to path: String,
    digest: Digest,
    mode: FileMode,
    onProgress: @Sendable (Int) async -> Void
  ) async throws {
    try await inner.upload(file: file, to: path, digest: digest, mode: mode, onProgress: onProgress)
  }

  func forward(to address: String, port: Int) async throws -> Int {
    try await inner.forward(to: address, port: port)
  }

  func privateForward(to address: String, port: Int) async throws -> String? {
    try await inner.privateForward(to: address, port: port)
  }

  func close() async { await inner.close() }
}
