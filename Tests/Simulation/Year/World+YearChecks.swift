// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import PKI
import Spec
import Values

/// The invariants of a group that runs for a long time.
extension World {
  /// The most that a state directory may hold; its journal may have 4 MiB.
  private static let directoryLimit: Int = 5 << 20
  /// The record keeps the last members, because they may return or need a `revoke`.
  private static let rememberedMembers: Int = SimulatedPool.maximum + 20

  /// The silent nodes with a stateful pod whose machine has ended without leaving evidence.
  ///
  /// The person comes when the service has had five minutes.
  var nodesThatNeedAPerson: [String] {
    guard let pool else { return [] }
    let limit: Timestamp = Timestamp.now().advanced(bySeconds: -300)
    return Set(pool.statefulPods.compactMap(\.node)).sorted().filter { node in
      guard let name = pool.heartbeats[node]?.machine, subnets[node] != nil,
        pool.terminated.contains(name), pool.machines[name]?.hasShutDown == false,
        !hosts.values.contains(where: { $0.isUp && $0.address == hosts[name]?.address })
      else { return false }
      return pool.silence(of: node).map { $0 < limit } == true
    }
  }

  /// Describes a working host that has another release.
  func hostWithout(_ release: KubernetesVersion) -> String? {
    for (name, host) in hosts.sorted(by: { $0.key < $1.key })
    where isReachable(name) && pool?.machines[name]?.defect == nil {
      for service in ["kube-apiserver", "kubelet"] {
        guard let found = version(of: service, on: host), found != release else { continue }
        return "\(host.hostname) has \(service) \(found), not \(release)"
      }
    }
    return nil
  }

  /// Returns the hour at which the first certificate on a server expires.
  func checkServerCertificates() -> Int {
    let servers: [SimulatedHost] = hosts.values.filter { $0.unit("kube-apiserver") != nil }
    let ends: [Int] = servers.flatMap { host in
      host.disk.resources.values.map(\.certificates).filter { !$0.signers.isEmpty }.map(\.expiry)
    }
    let first: Int = ends.min() ?? 0
    if first <= clock.hour { violate(.serverCertificatesLast, "on day \(first / 24)") }
    return first
  }

  /// Checks that the directories with the newest version and the API have forgotten past members.
  ///
  /// They may name the last ones, and have keys or files for none.
  func checkStateSize(of directories: [SimulatedOperator], cluster: ClusterSpec) {
    for person in directories where person.sharedVersion == sharing?.newest?.version {
      guard !person.state.isLocked, let record = try? person.state.read() else { continue }
      let past: Set<String> = (pool?.hostnames ?? []).subtracting(record.hosts.map(\.name))
      let path: String = person.path
      let files: [String] = (try? FileManager.default.subpathsOfDirectory(atPath: path)) ?? []
      let keys: [String] = person.credentials.present.leaves.keys.map(\.description)
      for (kind, names) in [("keys", keys), ("files", files)]
      where !past.isDisjoint(with: Self.words(in: names)) {
        violate(.stateFollowsMembers, "\(person.name) has \(kind) of a past member")
      }
      let text: String = String(
        decoding: (try? JSONEncoder().encode(record)) ?? Data(),
        as: UTF8.self
      )
      checkNames(in: [text], among: past, of: "the record of \(person.name)")
      let size: Int = files.reduce(0) { sum, file in
        let attributes = try? FileManager.default.attributesOfItem(atPath: "\(path)/\(file)")
        return sum + Int(attributes?[.size] as? UInt ?? 0)
      }
      if size > Self.directoryLimit {
        violate(.stateFollowsMembers, "the directory of \(person.name) is too large")
      }
    }
    // The notes of the service are about the last minutes, and have a limit of their own.
    let stored: [String] = objects.filter { !$0.key.hasSuffix("/kubewright-maintenance") }.map {
      String(decoding: $0.value.encoded, as: UTF8.self)
    }
    let past: Set<String> = (pool?.hostnames ?? []).subtracting(cluster.hosts.map(\.name))
    checkNames(in: stored, among: past, of: "the API")
  }

  private func checkNames(in texts: [String], among past: Set<String>, of place: String) {
    guard past.intersection(Self.words(in: texts)).count > Self.rememberedMembers else { return }
    violate(.stateFollowsMembers, "\(place) names too many past members")
  }

  private static func words(in texts: [String]) -> [String] {
    let letters: Set<UInt8> = Set("abcdefghijklmnopqrstuvwxyz0123456789-".utf8)
    return texts.flatMap { text in
      text.utf8.split { !letters.contains($0) }.map { String(Substring($0)) }
    }
  }

  /// Lets the night pass, and drops what only the simulation remembers.
  func passNight(hours: Int) {
    clock.pass(hours: hours)
    derived = Derived()
    let reporting: Set<String> = Set(subnets.keys.compactMap { pool?.heartbeats[$0]?.machine })
    for name in pool?.terminated ?? []
    where !reporting.contains(name) && pool?.recorded.contains(name) == false {
      hosts[name] = nil
      pool?.machines[name] = nil
      pool?.terminated.remove(name)
    }
    pool?.logins = []
    sharing?.records = [:]
    pool?.trimLog(violations: violations.count)
  }
}
