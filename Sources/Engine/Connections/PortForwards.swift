// SPDX-License-Identifier: Apache-2.0

import Dispatch
import Platform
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
    // Only the address that SSH uses certainly leads to this host. In this machine's network, the
    // node's own address may belong to another machine.
    let isNear = member.spec.ssh?.jump == nil && member.spec.ssh?.address == target
    let direct = "\(member.spec.nodeIP.host):\(port)"
    if member.spec.ssh == nil { return direct }
    if isNear, await reaches(target, port: port) { return direct }
    // The connection remembers its forwards, and makes new ones if it had to open again.
    return "127.0.0.1:\(try await member.transport.forward(to: target, port: port))"
  }

  /// Returns the `ADDRESS:PORT` by which this machine reaches `target` as `host` does.
  package func address(_ target: Endpoint, from host: String) async throws -> String {
    guard let member = fleet[host], member.spec.ssh != nil else { return target.description }
    return "127.0.0.1:\(try await member.transport.forward(to: target.host, port: target.port))"
  }

  /// Whether this machine reaches a port without SSH.
  ///
  /// A refusal usually shows that packets reach the host. But firewalls do not open etcd's port for
  /// this machine: there, a refusal may be the firewall's, and this run may close an open port.
  private func reaches(_ address: String, port: Int) async -> Bool {
    let key = "\(address):\(port)"
    if let known = isDirect[key] { return known }
    // It blocks, and the other ports should not wait for this one.
    let answer = await withCheckedContinuation { caller in
      DispatchQueue.global().async {
        caller.resume(returning: Self.answer(of: address, port: port))
      }
    }
    if answer != .silent, OpenPort.etcd.ports.contains(port) { return answer == .accepted }
    isDirect[key] = answer != .silent
    return answer != .silent
  }

  private enum Answer {
    case accepted
    case refused
    case silent

    init(error: Int32) {
      self = error == 0 ? .accepted : error == ECONNREFUSED ? .refused : .silent
    }
  }

  /// Returns how the host answers a TCP connection within a second; IPv6 addresses are not tried.
  private static func answer(of address: String, port: Int) -> Answer {
    let descriptor = socket(AF_INET, SocketType.stream, 0)
    guard descriptor >= 0, fcntl(descriptor, F_SETFL, O_NONBLOCK) == 0 else { return .silent }
    defer { close(descriptor) }
    var target = sockaddr_in()
    target.sin_family = sa_family_t(AF_INET)
    target.sin_port = in_port_t(port).bigEndian
    guard inet_pton(AF_INET, address, &target.sin_addr) == 1 else { return .silent }
    let result = withUnsafePointer(to: &target) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard result != 0, errno == EINPROGRESS else { return Answer(error: result == 0 ? 0 : errno) }
    var wait = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
    guard poll(&wait, 1, 1000) == 1 else { return .silent }
    var outcome: Int32 = 0
    var size = socklen_t(MemoryLayout<Int32>.size)
    getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &outcome, &size)
    return Answer(error: outcome)
  }
}
