// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

extension Draft {
  static let hosts = SpecPath("hosts")

  /// Sets how to reach a host that the user names on the command line.
  mutating func set(ssh login: SSHSpec, of host: SpecPath) {
    let keys: [(String, JSONValue?)] = [
      ("address", .string(login.address)), ("user", login.user.map(JSONValue.string)),
      ("port", login.port.map(JSONValue.integer)),
      ("identityFile", login.identityFile.map(JSONValue.string)),
      ("jump", login.jump.map(JSONValue.string)),
    ]
    for case (let key, let value?) in keys { set(host["ssh"][key], value, .kept) }
  }

  /// Reaches a host without a login at its `nodeIP`, or else leaves an error for the user.
  ///
  /// A host without `ssh` would be the operator's own computer.
  mutating func requireSSH(of host: SpecPath) {
    guard !has(host["ssh"]["address"]) else { return }
    let address = value(at: host["nodeIP"])?.string?.prefix { $0 != "," } ?? ""
    set(host["ssh"]["address"], .string(String(address)), .kept)
  }

  /// For tools whose kubelets run with `failSwapOn: false`.
  mutating func keepSwap() { set(SpecPath("hostDefaults", "system", "swap"), "keep") }

  /// For tools that name a node after its host, unless the files have a name.
  mutating func remarkOnNames(at root: Source?) {
    var index = 0
    while hasSource(Self.hosts[index]["name"]) { index += 1 }
    guard let name = value(at: Self.hosts[index]["name"])?.string else { return }
    remark(
      root,
      routine: "node names",
      "nodes get the names in spec.hosts, such as \(name), and not their hostnames"
    )
  }

  static func jump(user: String?, address: String, port: String?) -> JSONValue {
    var jump = address.contains(":") ? "[\(address)]" : address
    if let user { jump = "\(user)@\(jump)" }
    if let port, port != "22" { jump += ":\(port)" }
    return .string(jump)
  }

  /// Returns for each host the login with one of its addresses, or else the next free one.
  static func pair(_ logins: [SSHSpec], with addresses: [[String]]) -> [SSHSpec?] {
    let numbers: [String: [Int]] = Dictionary(grouping: logins.indices) {
      logins[$0].address.lowercased()
    }
    var free: Set<Int> = Set(logins.indices)
    let named: [Int?] = addresses.map { own in
      let candidates: [Int] = own.flatMap { numbers[$0] ?? [] }
      return candidates.filter { free.contains($0) }.min().flatMap { free.remove($0) }
    }
    var rest: ArraySlice<Int> = free.sorted()[...]
    return named.map { number in (number ?? rest.popFirst()).map { logins[$0] } }
  }
}

extension Conversion.Choices {
  func refuseLogins(for root: Source) throws {
    guard !logins.isEmpty else { return }
    throw Failure(
      .invalidInput,
      "\(root.position.file) names its hosts",
      remedy: "remove the host arguments"
    )
  }
}
