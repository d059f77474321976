// SPDX-License-Identifier: Apache-2.0

import Dispatch
import Platform
import Spec
import Synchronization
import Values

/// Finds out which ports of hosts this machine reaches without SSH.
enum DirectPortProbe {
  /// The ports that have accepted a connection, as `ADDRESS:PORT`.
  private final class Accepting: Sendable {
    let ports = Mutex<Set<String>>([])
  }

  @TaskLocal private static var accepting: Accepting?

  /// Runs `body` while probing the etcd and API server ports of `hosts` in the background.
  ///
  /// Open ports are cached until `body` returns, so `body` must not change any host.
  static func trying<Result: Sendable>(
    _ hosts: [HostSpec],
    apiPort: Int,
    _ body: () async throws -> Result
  ) async throws -> Result {
    let servers: [(Role, Int)] = [(.etcd, 2379), (.controlPlane, apiPort)]
    return try await $accepting.withValue(Accepting()) {
      try await withThrowingTaskGroup(of: Response.self, returning: Result.self) { group in
        for host in hosts where host.isNear {
          for (role, port) in servers where host.roles.contains(role) {
            group.addTask { await answer(of: host.nodeIP.description, port: port) }
          }
        }
        return try await body()
      }
    }
  }

  static func answer(of address: String, port: Int) async -> Response {
    let key = "\(address):\(port)"
    let known = accepting ?? Accepting()
    if known.ports.withLock({ $0.contains(key) }) { return .accepted }
    // The connection attempt blocks, so it gets its own queue. On Linux, the global queue has one
    // thread per core and shares them with all Swift tasks.
    let found: Response = await withCheckedContinuation { caller in
      DispatchQueue(label: key).async {
        caller.resume(returning: Self.attempt(address, port: port))
      }
    }
    if found == .accepted { known.ports.withLock { _ = $0.insert(key) } }
    return found
  }

  enum Response {
    case accepted
    case refused
    case silent

    init(error: Int32) {
      self = error == 0 ? .accepted : error == ECONNREFUSED ? .refused : .silent
    }
  }

  /// Returns how the host answers a TCP connection within a second; IPv6 addresses are not tried.
  private static func attempt(_ address: String, port: Int) -> Response {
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
    guard result != 0, errno == EINPROGRESS else { return Response(error: result == 0 ? 0 : errno) }
    var wait = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
    guard poll(&wait, 1, 1000) == 1 else { return .silent }
    var outcome: Int32 = 0
    var size = socklen_t(MemoryLayout<Int32>.size)
    getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &outcome, &size)
    return Response(error: outcome)
  }
}

extension HostSpec {
  /// Whether SSH connects directly to the node's address.
  ///
  /// Otherwise that address may belong to another machine in this machine's network.
  var isNear: Bool { ssh?.jump == nil && ssh?.address == nodeIP.description }
}
