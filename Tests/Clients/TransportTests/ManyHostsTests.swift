// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Transport

@Suite("Connections to many hosts", .needsRoot)
struct ManyHostsTests {
  @Test("hosts behind a jump host that accepts few logins at once")
  func jump() async throws {
    let hop = try await SSHServer("MaxStartups 10:100:10")
    let server = try await SSHServer()
    let hopHosts = try hop.scratch.write(
      "[127.0.0.1]:\(hop.port) \(try hop.scratch.text(of: "host.pub"))",
      to: "hop-hosts"
    )
    let destination = try server.destination(
      jump: "root@localhost:\(hop.port)",
      configuration: """
        Host localhost
          HostName 127.0.0.1
          HostKeyAlias [127.0.0.1]:\(hop.port)
          IdentityFile \(hop.scratch.path)/login
          UserKnownHostsFile \(hopHosts)
        """
    )
    let transports = (0..<40).map {
      OpenSSHTransport(host: "h\($0)", destination: destination, askPassword: { _ in nil })
    }
    let outputs = try await withThrowingTaskGroup(of: String.self) { group in
      for transport in transports {
        group.addTask {
          try await transport.run(script: "echo in", deadline: .seconds(120)) { _ in }
            .standardOutput
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    for transport in transports { await transport.close() }
    #expect(outputs == Array(repeating: "in\n", count: transports.count))
    #expect(hop.dropped == 0)
  }

  @Test("scripts take turns on a host that allows one session")
  func oneSession() async throws {
    let server = try await SSHServer("MaxSessions 1")
    let transport = try server.transport()
    let outputs = try await [1, 2, 3].concurrentMap(limit: 3) {
      try await transport.run(script: "sleep 1; echo \($0)", deadline: .seconds(120)) { _ in }
        .standardOutput
    }
    await transport.close()
    withExtendedLifetime(server) { #expect(outputs == ["1\n", "2\n", "3\n"]) }
  }

  @Test("an sshd that drops the connection gets another one")
  func retried() async throws {
    let server = try await SSHServer("MaxStartups 1:100:1")
    // It counts as a login until it says more.
    let idle = try LoopbackConnection(port: server.port)
    let transport = try server.transport()
    async let result = transport.run(script: "echo in", deadline: .seconds(120)) { _ in }
    while server.dropped == 0 { try await Task.sleep(for: .milliseconds(10)) }
    idle.end()
    #expect(try await result.standardOutput == "in\n")
    await transport.close()
  }

  @Test("the files of a killed run are removed by the next one")
  func abandoned() throws {
    let scratch = try Scratch()
    for name in ["kubewright-killed", "kubewright-living", "kubewright-others"] {
      try scratch.write("", to: "\(name)/1/s")
    }
    try scratch.write("", to: "kubewright-killed/lock")
    let lock = try FileLock("\(scratch.path)/kubewright-living/lock")
    symlink("kubewright-killed", "\(scratch.path)/kubewright-linked")
    RunDirectory.removeAbandoned(in: scratch.path)
    let left = try FileManager.default.contentsOfDirectory(atPath: scratch.path).sorted()
    #expect(left == ["kubewright-linked", "kubewright-living", "kubewright-others"])
    withExtendedLifetime(lock) {}
  }
}

/// A TCP connection that sends nothing.
private struct LoopbackConnection {
  private let descriptor: Int32

  init(port: Int) throws {
    descriptor = socket(AF_INET, SocketType.stream, 0)
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    address.sin_port = in_port_t(port).bigEndian
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard result == 0 else { throw POSIXError(.init(rawValue: errno) ?? .EIO) }
  }

  func end() { close(descriptor) }
}
