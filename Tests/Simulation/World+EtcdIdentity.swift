// SPDX-License-Identifier: Apache-2.0

import Components
import Resources

/// How hosts tell the data of one etcd cluster from that of another.
extension World {
  /// What `EtcdDisk.script` prints.
  func identity(on host: SimulatedHost) -> String {
    guard let data = host.disk.member else { return host.etcdSettings }
    let id = etcds[data.cluster].id
    return "data \(id) \(String(data.member, radix: 16))\n"
      + (data.isMarkedReplaced ? "replaces \(id)\n" : "") + host.etcdSettings
  }

  /// Does what the unit does before etcd starts with `data`; returns whether it may.
  func passesGuard(_ data: SimulatedEtcd.Data, on host: SimulatedHost) -> Bool {
    guard host.file(EtcdGuard.dropIn) != nil else { return true }
    let id = etcds[data.cluster].id
    guard host.etcdSetting("id").allSatisfy({ $0 == id }), !data.isMarkedReplaced else {
      return false
    }
    let peers = host.etcdSetting("peer")
    let isReplaced = serving(beside: host).contains { peer, cluster in
      peers.contains("https://\(peer.address):2379") && etcds[cluster].announced.contains(id)
    }
    if isReplaced { hosts[host.name]?.disk.member?.isMarkedReplaced = true }
    return !isReplaced
  }

  /// Does what the unit does once its member serves.
  func announce(on name: String, in cluster: Int) {
    etcds[cluster].announced.formUnion(hosts[name]?.etcdSetting("replaces") ?? [])
  }

  /// No member of a replaced cluster starts, if its host has any way to know of the restore: it
  /// took part, or it reaches a member of the successor on a host that it knows.
  func checkNoSecondCluster(startingWith data: SimulatedEtcd.Data, on host: SimulatedHost) {
    let previous = etcds[data.cluster]
    guard previous.isReplaced else { return }
    let peers = host.etcdSetting("peer")
    let canAsk = serving(beside: host).contains { peer, cluster in
      peers.contains("https://\(peer.address):2379")
        && etcds[cluster].tookOver[peer.name] == data.cluster
    }
    let tookPart = etcds[(data.cluster + 1)...].contains { $0.tookOver[host.name] != nil }
    if tookPart || canAsk { violate(.replacedEtcdStaysDown, host.name) }
  }

  /// The other hosts whose members answer `host`, with their clusters.
  private func serving(beside host: SimulatedHost) -> [(SimulatedHost, Int)] {
    hosts.values.compactMap { peer in
      guard peer.name != host.name, peer.runs("etcd"), peer.servesEtcd,
        peer.services["etcd"]?.address == peer.address, let data = peer.disk.member,
        peer.services["etcd"]?.trusted.accepts(host.certificates(Self.own), at: clock.hour) == true,
        host.certificates(Self.authority).accepts(peer.certificates(Self.own), at: clock.hour)
      else { return nil }
      return (peer, data.cluster)
    }
  }

  private static let own = "/etc/etcd/pki/server.crt"
  private static let authority = "/etc/etcd/pki/ca.crt"
}

extension SimulatedHost {
  fileprivate var etcdSettings: String {
    guard case .file(let file)? = file(EtcdGuard.settings)?.resource else { return "" }
    return String(decoding: file.bytes, as: UTF8.self)
  }

  func etcdSetting(_ name: String) -> [String] {
    etcdSettings.utf8.split(separator: 10).filter { $0.starts(with: name.utf8) }
      .map { String(decoding: $0.dropFirst(name.count + 1), as: UTF8.self) }
  }
}
