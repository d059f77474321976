// SPDX-License-Identifier: Apache-2.0

import Platform
import SystemPackage
import Values

/// The key of a host for which the operator's ssh knows no key at all.
package struct UnknownHostKey: Sendable {
  /// The host's name in known_hosts.
  package let host: String
  package let type: String
  package let fingerprint: String
  /// The known_hosts file to which ssh would add the key.
  package let file: String
  /// The line that ssh has written for the key.
  private let line: String

  /// Passes the unknown keys of the hosts to `confirm`, and records them unless it throws.
  ///
  /// Nothing logs in to a host before its key is confirmed. The hosts behind an unknown jump host
  /// therefore need another call of `confirm`. Hosts that do not answer, and hosts with a changed
  /// key, are left to the login, which reports them.
  package static func record(
    for transports: [OpenSSHTransport],
    confirm: ([Self]) async throws -> Void
  ) async throws {
    let limits: SSHLimits = SSHLimits(transports.first?.minimumTimeout ?? .standard)
    var routes: [[SSHSettings]] = try await transports.concurrentMap {
      try await SSHSettings.route(to: $0.destination, host: $0.host)
    }
    var scanned: Set<String> = []
    var keys: [Self] = []
    while routes.contains(where: { !$0.isEmpty }) {
      // Advance on each route, up to a key that awaits confirmation.
      let open: [Int] = routes.indices.filter { (index: Int) -> Bool in
        routes[index].first.map { hop in !keys.contains { $0.host == hop.knownName } } ?? false
      }
      let hops: [SSHSettings] =
        open.map { routes[$0][0] }.filter { scanned.insert($0.knownName).inserted }
      let found: [Self?] = try await hops.concurrentMap(limit: 8) { try await scan($0, limits) }
      keys += found.compactMap(\.self)
      for index in open where !keys.contains(where: { $0.host == routes[index][0].knownName }) {
        routes[index].removeFirst()
      }
      guard open.isEmpty else { continue }
      try await confirm(keys)
      for key in keys { try key.append() }
      keys = []
    }
  }

  private static func scan(_ hop: SSHSettings, _ limits: SSHLimits) async throws -> Self? {
    let host: String = hop.knownName
    let files: [String] = hop.knownHostsFiles
    guard let file = files.first, file != "/dev/null" else { return nil }
    // Spare a known host the connection, which its sshd logs as a failed login.
    let entries: String =
      (try? await LocalCommand("ssh-keygen", "-F", host, "-f", file).outcome())?.output ?? ""
    if entries.split(separator: "\n").contains(where: { !$0.hasPrefix("#") && !$0.hasPrefix("@") })
    {
      return nil
    }
    let (arguments, directory) =
      try SSHConnection.prepare(hop.destination, host: host, limits: limits)
    var attempt: Int = 1
    while true {
      let (status, diagnosis) = try await SSHConnection.start(
        arguments.scan(unknownTo: files),
        arguments,
        directory,
        host: host
      )
      let line: String = String(
        SSHConnection.readLog(arguments.knownHostsFile).prefix { $0 != "\n" }
      )
      if case .key(let key)? = HostKeyRule(String(line.drop { $0 != " " })),
        let fingerprint = HostKeyRule.fingerprint(ofKey: key)
      {
        let type: String = String(key.prefix { $0 != " " })
        return Self(host: host, type: type, fingerprint: fingerprint, file: file, line: line)
      }
      do { try await diagnosis.waitForRetry(after: status, attempt: attempt) } catch is Failure {
        return nil
      }
      attempt += 1
    }
  }

  private func append() throws {
    // ssh creates ~/.ssh in the same way.
    _ = mkdir(FilePath(file).removingLastComponent().string, 0o700)
    let endsLine: Bool = (SSHConnection.readLog(file).utf8.last ?? 0x0A) == 0x0A
    do {
      let descriptor: FileDescriptor = try FileDescriptor.open(
        file,
        .writeOnly,
        options: [.create, .append, .closeOnExec],
        permissions: .ownerReadWrite
      )
      try descriptor.closeAfter {
        _ = try descriptor.writeAll("\(endsLine ? "" : "\n")\(line)\n".utf8)
      }
    } catch {
      throw Failure(
        .state,
        "cannot add the key of \(host) to \(file)",
        why: "\(error)",
        remedy:
          "make that file writable, or set another UserKnownHostsFile in the ssh configuration"
      )
    }
  }
}
