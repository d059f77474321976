// SPDX-License-Identifier: Apache-2.0

import Values

/// How members of etcd find each other, and what they answer.
extension World {
  /// The hosts whose disks have data of an etcd cluster, mounted or not.
  func holders(of cluster: Int) -> [String: SimulatedEtcd.Data] {
    hosts.compactMapValues { $0.disk.member ?? $0.disk.aside ?? $0.unmounted }
      .filter { $0.value.cluster == cluster }
  }

  func isOn(_ host: SimulatedHost, _ member: SimulatedEtcd.Member, of cluster: Int) -> Bool {
    host.disk.member?.cluster == cluster && host.disk.member?.member == member.id
  }

  /// The host on which a member runs.
  private func host(of member: SimulatedEtcd.Member, in cluster: Int) -> SimulatedHost? {
    hosts.values.first { isOn($0, member, of: cluster) && $0.runs("etcd") }
  }

  private func hasData(_ member: SimulatedEtcd.Member, of cluster: Int) -> Bool {
    holders(of: cluster).contains { $0.value.member == member.id }
  }

  /// Whether a member runs and its peers accept its certificate.
  private func isAlive(_ member: SimulatedEtcd.Member, of cluster: Int) -> Bool {
    let key = SIMD3(cluster, member.id, clock.hour)
    if let found = derived.alive[key] { return found }
    let found = works(member, of: cluster)
    derived.alive[key] = found
    return found
  }

  private func works(_ member: SimulatedEtcd.Member, of cluster: Int) -> Bool {
    guard let host = host(of: member, in: cluster),
      host.certificates(Self.peerCertificate).expiry > clock.hour
    else { return false }
    let voters = etcds[cluster].voters.filter { $0.id != member.id }
    let others = voters.compactMap { voter in
      self.host(of: voter, in: cluster).map { (host: $0, isFound: $0.address == voter.address) }
    }
    // One of two members has to know where the other is.
    let isFound =
      host.address == member.address || voters.isEmpty || others.contains(where: \.isFound)
    return isFound && others.count { !trust(host, $0.host) } * 2 <= others.count
  }

  private static let peerCertificate = "/etc/etcd/pki/peer.crt"

  /// Whether two members accept each other's certificates, which they read at each handshake.
  private func trust(_ one: SimulatedHost, _ other: SimulatedHost) -> Bool {
    func accepts(_ server: SimulatedHost, _ client: SimulatedHost) -> Bool {
      server.services["etcd"]?.trusted
        .accepts(client.certificates(Self.peerCertificate), at: clock.hour) == true
    }
    return accepts(one, other) && accepts(other, one)
  }

  func hasMajority(_ cluster: Int, without host: String? = nil) -> Bool {
    let etcd = etcds[cluster]
    let stopping = host.flatMap { hosts[$0] }
    return etcd.voters.count { voter in
      stopping.map { isOn($0, voter, of: cluster) } != true && isAlive(voter, of: cluster)
    } >= etcd.majority
  }

  /// The etcd cluster of a host, if its member is part of the majority.
  func healthyEtcd(on host: SimulatedHost) -> Int? {
    guard host.runs("etcd"), let data = host.disk.member,
      let member = etcds[data.cluster].members.first(where: { $0.id == data.member }),
      isAlive(member, of: data.cluster), hasMajority(data.cluster)
    else { return nil }
    return data.cluster
  }

  /// A member may stop only while the others have a majority.
  ///
  /// Two members never have one, and nobody can repair members outside the spec or without data. A
  /// run that heals expired certificates restarts members that did not work before.
  func checkMajority(without name: String) {
    guard let data = hosts[name]?.disk.member, workingEtcds.contains(data.cluster) else { return }
    let voters = etcds[data.cluster].voters
    // The plan of a recovery warns of this pause.
    if expectation.command == .recover,
      voters.contains(where: { voter in
        hosts.values.contains { !$0.isUp && $0.address == voter.address }
      })
    {
      return
    }
    let areComplete = voters.allSatisfy {
      wantedMembers.contains($0.address) && hasData($0, of: data.cluster)
    }
    guard areComplete, voters.count > 2, hasMajority(data.cluster),
      !hasMajority(data.cluster, without: name)
    else { return }
    violate(.quorumStays, name)
  }

  /// A client writes to every cluster that can; nothing that was acknowledged may be missing.
  func write() {
    for cluster in etcds.indices where hasMajority(cluster) {
      let alive = etcds[cluster].members.filter { isAlive($0, of: cluster) }
      let owners = alive.compactMap { host(of: $0, in: cluster)?.name }
      let newest = owners.compactMap { hosts[$0]?.disk.member?.index }.max() ?? 0
      if newest < etcds[cluster].acknowledged, !etcds[cluster].isGone {
        violate(.writesStay, "cluster \(cluster)")
      }
      // No write changes who works.
      let before = derived
      defer { derived = before }
      etcds[cluster].acknowledged += 1
      for owner in owners {
        hosts[owner]?.disk.member?.index = etcds[cluster].acknowledged
        if hosts[owner]?.servesEtcd == false { announce(on: owner, in: cluster) }
        hosts[owner]?.servesEtcd = true
      }
    }
  }

  /// Starts a member as etcd does: with its data, as an initial member, or by joining the others.
  func startEtcd(on name: String) -> Bool {
    guard let host = hosts[name] else { return false }
    if let data = host.disk.member {
      guard passesGuard(data, on: host) else { return false }
      takeOver(with: data.cluster)
      checkNoSecondCluster(startingWith: data, on: host)
      // A removed member exits.
      return etcds[data.cluster].members.contains { $0.id == data.member }
    }
    let initial = host.flag("initial-cluster", of: "etcd") ?? ""
    let isNew = host.flag("initial-cluster-state", of: "etcd") == "new"
    let token = host.flag("initial-cluster-token", of: "etcd") ?? ""
    let isGuarded = host.unit("etcd")?.isGuarded == true
    if isGuarded, host.file("/etc/etcd/founded") != nil { return false }
    let url = "https://\(host.address):2380"
    // etcd exits unless the initial cluster has its name with exactly its address.
    let own = initial.split(separator: ",").filter { $0.hasPrefix("\(name)=") }
    guard own == ["\(name)=\(url)"] else { return false }
    let new = SimulatedEtcd(bootstrapping: initial, token: token, number: etcds.count)
    let cluster = etcds.indices.last { index in
      let etcd = etcds[index]
      guard !isNew else {
        return etcd.id == new.id && etcd.members.contains { $0.peerURL == url }
      }
      // Nobody can join a cluster that a restore has replaced on all its hosts.
      return etcd.members.contains { $0.peerURL == url && !etcd.started.contains($0.id) }
        && (!etcd.isReplaced || hosts.values.contains { $0.disk.member?.cluster == index })
    }
    if let cluster, let member = etcds[cluster].members.first(where: { $0.peerURL == url }),
      !etcds[cluster].started.contains(member.id)
    {
      return join(cluster, member, initial: initial, isNew: isNew, on: name)
    }
    // An initial member learns from its peers that it has already been bootstrapped.
    let isKnown = etcds.indices.contains { index in
      etcds[index].id == new.id && etcds[index].members.contains { isAlive($0, of: index) }
    }
    guard isNew, !isKnown else { return false }
    for (index, etcd) in etcds.enumerated() where etcd.acknowledged > 0 && !etcd.isGone {
      let ids = Set(etcd.members.map(\.id))
      let kept = holders(of: index).filter { ids.contains($0.value.member) }.keys.sorted()
      if !kept.isEmpty { violate(.noEmptyEtcd, "on \(name), while \(kept) have data") }
    }
    etcds.append(new)
    guard let member = etcds[etcds.count - 1].members.first(where: { $0.peerURL == url }) else {
      return false
    }
    return join(etcds.count - 1, member, initial: initial, isNew: true, on: name)
  }

  private func join(
    _ cluster: Int,
    _ member: SimulatedEtcd.Member,
    initial: String,
    isNew: Bool,
    on name: String
  ) -> Bool {
    if !isNew {
      let wanted = Set(initial.split(separator: ",").compactMap { $0.split(separator: "=").last })
      let present = Set(etcds[cluster].members.map { Substring($0.peerURL) })
      // etcd exits: member count is unequal.
      guard wanted == present else { return false }
    }
    etcds[cluster].started.insert(member.id)
    if let index = etcds[cluster].members.firstIndex(where: { $0.id == member.id }) {
      etcds[cluster].members[index].name = name
    }
    hosts[name]?.disk.member = SimulatedEtcd.Data(cluster: cluster, member: member.id, index: 0)
    return true
  }

  // MARK: Requests

  /// Answers a request to the member on `host`; nil if etcd has no such path.
  func answerEtcd(_ path: String, _ body: JSONValue?, on host: SimulatedHost) throws -> JSONValue? {
    guard let data = host.disk.member else { return nil }
    let cluster = data.cluster
    let isHealthy = healthyEtcd(on: host) != nil
    switch path {
    case "/health": return ["health": .string(isHealthy ? "true" : "false")]
    case "/version":
      let version = SimulatedBinaries.version(of: host.binary("etcd"))
      return ["etcdserver": .string(version.map { String($0.description.dropFirst()) } ?? "")]
    case "/v3/cluster/member/list":
      return ["members": .array(etcds[cluster].members.map(\.json))]
    case "/v3/maintenance/status":
      return ["header": ["member_id": .string(String(data.member))]]
    case "/v3/maintenance/snapshot": return sendSnapshot(of: cluster)
    default: break
    }
    guard isHealthy else { return Self.refusal("etcdserver: request timed out") }
    if path.hasPrefix("/v3/cluster/") { try CrashInjector.pass() }
    let id = body?["ID"]?.string.flatMap(Int.init)
    switch path {
    case "/v3/kv/range": return secrets(body ?? [:], in: cluster)
    case "/v3/cluster/member/add":
      let url = body?["peerURLs"]?[0]?.string ?? ""
      let isLearner = body?["isLearner"]?.bool ?? false
      guard !isLearner || etcds[cluster].voters.count == etcds[cluster].members.count else {
        return Self.refusal("etcdserver: too many learner members in cluster")
      }
      // etcd calls this an unhealthy cluster; then clients would try again for 30 s.
      guard etcds[cluster].voters.allSatisfy({ isAlive($0, of: cluster) }) else {
        return Self.refusal("etcdserver: a member does not answer")
      }
      etcds[cluster].add(peerURL: url, isLearner: isLearner)
    case "/v3/cluster/member/promote":
      guard let index = etcds[cluster].members.firstIndex(where: { $0.id == id }),
        isAlive(etcds[cluster].members[index], of: cluster)
      else { return Self.refusal("etcdserver: can only promote a learner member which is in sync") }
      etcds[cluster].members[index].isLearner = false
    case "/v3/cluster/member/update":
      guard let index = etcds[cluster].members.firstIndex(where: { $0.id == id }) else {
        return Self.refusal("etcdserver: member not found")
      }
      etcds[cluster].members[index].peerURL = body?["peerURLs"]?[0]?.string ?? ""
      // The member list forgets that, but a learner still cannot vote.
      if etcds[cluster].members[index].isLearner { violate(.learnersKeepAddresses, host.name) }
    case "/v3/cluster/member/remove":
      var after = etcds[cluster]
      after.members.removeAll { $0.id == id }
      let alive = after.voters.count { isAlive($0, of: cluster) }
      guard alive >= after.majority else {
        return Self.refusal("etcdserver: re-configuration failed due to not enough started members")
      }
      etcds[cluster] = after
      for name in hosts.keys where hosts[name]?.disk.member?.cluster == cluster {
        if hosts[name]?.disk.member?.member == id { hosts[name]?.services["etcd"] = nil }
      }
    default: return nil
    }
    write()
    return [:]
  }

  /// The metric that shows to which members the one on `host` is connected.
  func metrics(of host: SimulatedHost) -> String {
    guard let data = host.disk.member else { return "" }
    func hex(_ id: Int) -> String { String(id, radix: 16) }
    return etcds[data.cluster].members.filter { $0.id != data.member }.map { peer in
      #"etcd_network_active_peers{Local="\#(hex(data.member))",Remote="\#(hex(peer.id))"} "#
        + (isAlive(peer, of: data.cluster) ? "1\n" : "0\n")
    }.joined()
  }

  static func refusal(_ message: String) -> JSONValue { ["error": .string(message)] }
}
