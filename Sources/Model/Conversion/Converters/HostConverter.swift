// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// Converts the roles, container runtimes and SSH logins of hosts.
enum HostConverter {
  static func hostPaths(in draft: SpecDraft) -> [SpecPath] {
    var paths: [SpecPath] = []
    while draft.has(SpecDraft.hosts[paths.count]["name"]) {
      paths.append(SpecDraft.hosts[paths.count])
    }
    return paths
  }

  static func roles(of host: SpecPath, in draft: SpecDraft) -> [Role] {
    (draft.value(at: host["roles"])?.array ?? []).compactMap { Role(rawValue: $0.string ?? "") }
  }

  /// Assigns the etcd role to exactly the hosts in the external etcd URLs.
  static func set(externalEtcd source: Source?, in draft: inout SpecDraft) {
    let urls: [Source] = source?["endpoints"]?.items ?? []
    let members: [SpecPath] = urls.compactMap { url -> SpecPath? in
      let authority: Substring = (url.text ?? "").split(separator: "/").dropFirst().first ?? ""
      guard let address = SSHSpec(argument: String(authority))?.address.lowercased() else {
        return nil
      }
      return hostPaths(in: draft).first { host in
        [host["nodeIP"], host["ssh"]["address"], host["name"]].contains {
          draft.value(at: $0)?.string?.lowercased() == address
        }
      }
    }
    let empty: String = "Kubewright installs its own etcd, which starts empty"
    guard !urls.isEmpty, members.count == urls.count else {
      return draft.leaveOut(source, "\(empty): add hosts with `roles: [etcd]`")
    }
    for host in hostPaths(in: draft) {
      let all: [Role] =
        (members.contains(host) ? [.etcd] : []) + roles(of: host, in: draft).filter { $0 != .etcd }
      draft.set(host["roles"], .strings(all.map(\.rawValue)), .kept)
    }
    for url in urls { draft.warn(url, "this host gets the role etcd; \(empty)") }
    draft.leaveOut(source, SpecDraft.ownWay)
  }

  /// Sets the container runtime of a host or a group.
  static func set(
    engine: String,
    of host: SpecPath,
    from source: Source?,
    in draft: inout SpecDraft
  ) {
    let release: String = draft.value(at: SpecPath("kubernetes", "version"))?.string ?? ""
    guard engine == RuntimeEngine.docker.rawValue, let minor = KubernetesVersion(release)?.minor,
      !Catalog.standard.has(.dockershim, at: minor)
    else { return draft.set(host["runtime"]["engine"], .string(engine), from: source) }
    draft.sourceSettings.omit(
      source,
      "the host gets containerd; for Docker, set `runtime.engine: docker`, and put cri-dockerd into "
        + "a directory of artifacts.sources"
    )
  }

  /// Sets the SSH settings of a host that the user names on the command line.
  static func set(ssh login: SSHSpec, of host: SpecPath, in draft: inout SpecDraft) {
    let keys: [(String, JSONValue?)] = [
      ("address", .string(login.address)), ("user", login.user.map(JSONValue.string)),
      ("port", login.port.map(JSONValue.integer)),
      ("identityFile", login.identityFile.map(JSONValue.string)),
      ("jump", login.jump.map(JSONValue.string)),
    ]
    for case (let key, let value?) in keys { draft.set(host["ssh"][key], value, .kept) }
  }

  /// Uses `nodeIP` as the SSH address of a host that has none, or else leaves an error for the
  /// user.
  ///
  /// A host without `ssh` would be the operator's own machine.
  static func requireSSH(of host: SpecPath, in draft: inout SpecDraft) {
    guard !draft.has(host["ssh"]["address"]) else { return }
    let address = draft.value(at: host["nodeIP"])?.string?.prefix { $0 != "," } ?? ""
    draft.set(host["ssh"]["address"], .string(String(address)), .kept)
  }

  /// Keeps swap enabled, for tools whose kubelets run with `failSwapOn: false`.
  static func keepSwap(in draft: inout SpecDraft) {
    draft.set(SpecPath("hostDefaults", "system", "swap"), "keep")
  }

  /// Adds a note on node names, for tools that default to the host name.
  static func remarkOnNames(at root: Source?, in draft: inout SpecDraft) {
    var index = 0
    while draft.hasSource(SpecDraft.hosts[index]["name"]) { index += 1 }
    guard let name = draft.value(at: SpecDraft.hosts[index]["name"])?.string else { return }
    draft.remark(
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

  /// Returns for each host the SSH target that matches one of its addresses, or else the next
  /// unused target.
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
