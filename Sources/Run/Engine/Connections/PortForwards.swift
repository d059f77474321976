// SPDX-License-Identifier: Apache-2.0

package import Spec
import Transport
import Values

/// Connects this machine to ports of the hosts, if necessary with port forwards over SSH.
package actor PortForwards {
  let fleet: Fleet
  /// Whether this machine reaches a port of a host directly, by `ADDRESS:PORT`.
  private var isDirect: [String: Bool] = [:]

  package init(fleet: Fleet) {
    self.fleet = fleet
  }

  /// Returns the `ADDRESS:PORT` by which this machine reaches `port` of `host`.
  /// - Throws: `Failure` (`unreachable`) if there is neither a direct connection nor a forward.
  package func address(of host: String, port: Int) async throws -> String {
    guard let member = fleet[host] else {
      throw Failure(.internalError, host: host, "is not a host of this cluster")
    }
    let target = member.spec.nodeIP.description
    let direct = "\(member.spec.nodeIP.host):\(port)"
    if member.spec.ssh == nil { return direct }
    if member.spec.isNear, await reaches(target, port: port) { return direct }
    // The connection caches its port forwards, and recreates them after a reconnect.
    return "127.0.0.1:\(try await member.transport.forward(to: target, port: port))"
  }

  /// Returns a local `ADDRESS:PORT` that is forwarded to `target` through `host`.
  package func address(_ target: Endpoint, from host: String) async throws -> String {
    guard let member = fleet[host], member.spec.ssh != nil else { return target.description }
    return "127.0.0.1:\(try await member.transport.forward(to: target.host, port: target.port))"
  }

  /// Returns whether this machine reaches a port without SSH.
  ///
  /// A refused connection usually counts as reachable, because packets got to the host. etcd's
  /// ports are the exception, since host firewalls do not open them for this machine. A refusal
  /// there may come from the firewall. An accepted connection is not cached, because this run may
  /// close the port.
  private func reaches(_ address: String, port: Int) async -> Bool {
    let key = "\(address):\(port)"
    if let known = isDirect[key] { return known }
    let answer = await DirectPortProbe.answer(of: address, port: port)
    if answer != .silent, OpenPort.etcd.ports.contains(port) { return answer == .accepted }
    isDirect[key] = answer != .silent
    return answer != .silent
  }
}
