// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// The operator's ssh configuration for one destination, as `ssh -G` resolves it.
struct SSHSettings: Sendable {
  let destination: SSHDestination
  private var values: [Substring: String] = [:]

  /// Returns the settings of each jump host in the order of the connection, then the host's.
  ///
  /// The list is empty if ssh rejects its configuration; the login reports why.
  static func route(to destination: SSHDestination, host: String) async throws -> [Self] {
    var route: [Self] = []
    var next: SSHDestination? = destination
    while let hop = next, !route.contains(where: { $0.destination == hop }) {
      let (arguments, directory) = try SSHConnection.prepare(hop, host: host, limits: SSHLimits())
      defer { withExtendedLifetime(directory) {} }
      let outcome = try? await LocalCommand(["ssh"] + arguments.settings).outcome()
      guard let outcome, outcome.exitCode == 0 else { return [] }
      route.insert(Self(destination: hop, text: outcome.output), at: 0)
      next = route[0].lastJumpHost
    }
    return route
  }

  private init(destination: SSHDestination, text: String) {
    self.destination = destination
    for line in text.split(separator: "\n") {
      values[line.prefix { $0 != " " }] = String(line.drop { $0 != " " }.dropFirst())
    }
  }

  /// The host's name in known_hosts, before any hashing.
  var knownName: String {
    let host: String = values["hostname"] ?? destination.address
    let port: String = values["port"] ?? "22"
    return values["hostkeyalias"] ?? (port == "22" ? host : "[\(host)]:\(port)")
  }

  /// The operator's known_hosts files; ssh adds keys to the first.
  var knownHostsFiles: [String] {
    let home: String = Files.home
    // ssh does not quote the paths, which may have spaces. Old releases do not expand `~`.
    let list: String = " \(values["userknownhostsfile"] ?? "none")"
    let paths: String = list.replacing(" ~/", with: " \(home)/").replacing(" /", with: "\n/")
    return paths.dropFirst().split(separator: "\n").map { String($0) }.filter { $0 != "none" }
  }

  private var lastJumpHost: SSHDestination? {
    let hops: [Substring] = values["proxyjump"]?.split(separator: ",") ?? []
    let form = #/(?:ssh://)?(?:(.+)@)?(?:\[(.+)\]|([^:]+))(?::(\d+))?/#
    guard let (_, user, address, name, port) = hops.last?.wholeMatch(of: form)?.output else {
      return nil
    }
    return SSHDestination(
      address: String(address ?? name ?? ""),
      port: port.flatMap { Int($0) },
      user: user.map { String($0) },
      jump: hops.count > 1 ? hops.dropLast().joined(separator: ",") : nil,
      configFile: destination.configFile
    )
  }
}
