// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

extension Draft {
  static let hosts = SpecPath("hosts")

  var hostPaths: [SpecPath] {
    var paths: [SpecPath] = []
    while has(Self.hosts[paths.count]["name"]) { paths.append(Self.hosts[paths.count]) }
    return paths
  }

  func roles(of host: SpecPath) -> [Role] {
    (value(at: host["roles"])?.array ?? []).compactMap { Role(rawValue: $0.string ?? "") }
  }

  /// Gives the role etcd to the hosts that the URLs of an external etcd name, and to no other.
  mutating func set(externalEtcd source: Source?) {
    let urls: [Source] = source?["endpoints"]?.items ?? []
    let members: [SpecPath] = urls.compactMap { url -> SpecPath? in
      let authority: Substring = (url.text ?? "").split(separator: "/").dropFirst().first ?? ""
      guard let address = SSHSpec(argument: String(authority))?.address.lowercased() else {
        return nil
      }
      return hostPaths.first { host in
        [host["nodeIP"], host["ssh"]["address"], host["name"]].contains {
          value(at: $0)?.string?.lowercased() == address
        }
      }
    }
    let empty: String = "Kubewright installs its own etcd, which starts empty"
    guard !urls.isEmpty, members.count == urls.count else {
      return leaveOut(source, "\(empty): add hosts with `roles: [etcd]`")
    }
    for host in hostPaths {
      let all: [Role] =
        (members.contains(host) ? [.etcd] : []) + roles(of: host).filter { $0 != .etcd }
      set(host["roles"], .strings(all.map(\.rawValue)), .kept)
    }
    for url in urls { warn(url, "this host gets the role etcd; \(empty)") }
    leaveOut(source, Self.ownWay)
  }

  /// Sets the container runtime of a host or a group.
  mutating func set(engine: String, of host: SpecPath, from source: Source?) {
    let release: String = value(at: SpecPath("kubernetes", "version"))?.string ?? ""
    guard engine == RuntimeEngine.docker.rawValue, let minor = KubernetesVersion(release)?.minor,
      !Catalog.standard.has(.dockershim, at: minor)
    else { return set(host["runtime"]["engine"], .string(engine), from: source) }
    ledger.omit(
      source,
      "the host gets containerd; for Docker, set `runtime.engine: docker`, and put cri-dockerd into "
        + "a directory of artifacts.sources"
    )
  }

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
  /// A host without `ssh` would be the operator's own machine.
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
