// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// The remedies that several rules share.
enum Remedies {
  static let up = "run `kubewright up`"
  static let rejoin = "\(up), which copies the data from the other members"
  static let bundle: String =
    "look for the cause in the logs that `kubewright support-bundle` collects"

  /// Returns the remedies for a worker that do not depend on the cause.
  static func rebuild(_ host: HostSpec) -> [String] {
    let rebuild: String =
      "\(rebuildCommand(host.name)), which drains the node and reinstalls it"
    // Reinstalling the OS is suggested only for pure workers, because a server could lose etcd's
    // data.
    guard host.roles == [.worker] else { return [rebuild] }
    return [
      rebuild,
      "as a last resort, run `kubewright reset --host \(host.name)`, reinstall the host's "
        + "operating system, and \(up); its local volumes are lost",
    ]
  }

  static func rebuildCommand(_ host: String) -> String { "run `kubewright up --rebuild \(host)`" }

  /// Returns the command that deletes a node, with the claims that lose their volumes by it.
  static func deletion(ofNode name: String, in evidence: Evidence) -> String {
    let claims: [String] = evidence.volumes.filter { !$0.isZonal && $0.isOnly(on: [name]) }
      .map(\.claim)
    return "`kubectl delete node \(name)`"
      + (claims.isEmpty ? "" : " (this strands the volumes of \(NameList.of(claims.sorted())))")
  }

  static func restart(_ unit: String) -> String { "on the host, run `systemctl restart \(unit)`" }

  static func log(of unit: String, on host: String) -> String {
    "find the cause with `kubewright logs \(host) \(unit.replacing(".service", with: ""))`"
  }

  static func logs(ofServer binary: String, in evidence: Evidence) -> [String] {
    evidence.hosts(with: .controlPlane).filter { $0.fault == nil }.map {
      log(of: binary, on: $0.name)
    }
  }

  /// Returns the ways to recover etcd without quorum, starting with the newest data.
  static func restore(_ evidence: Evidence) -> [String?] {
    let members = evidence.hosts(with: .etcd)
    // A member that starts without a quorum does not answer, but still has its data.
    let intact = members.filter {
      $0.sample?.hasEtcdData == true && $0.strayData == nil
        && !EtcdDamaged.isDamaged($0, in: evidence)
    }
    func age(_ host: HostEvidence) -> Int { host.sample?.etcdAge ?? .max }
    // Ages within 5 s count as equal, because the hosts are not sampled at the same moment.
    let tolerance = 5
    let newest = intact.filter { age($0) - tolerance <= intact.map(age).min() ?? 0 }
    let survivor = newest.first { $0.member.value != nil } ?? newest.first
    var snapshots: [String: HostSnapshot] = [:]
    for host in members {
      guard var snapshot = host.sample?.snapshot else { continue }
      // A snapshot's data is no newer than the member's last write: the timer also snapshots a
      // member without a leader, whose data no longer advances.
      snapshot.ageSeconds = max(snapshot.ageSeconds, host.sample?.etcdAge ?? 0)
      snapshots[host.name] = snapshot
    }
    var ways = [
      survivor.map { host in
        let written = host.sample?.etcdAge.map { ", last written \($0 / 60) min ago" } ?? ""
        return
          "continue with the data of one member\(written): `kubewright restore --from \(host.name)`"
      },
      HostSnapshot.advice(among: snapshots),
    ]
    if let written = survivor?.sample?.etcdAge,
      snapshots.values.contains(where: { $0.ageSeconds < written - tolerance })
    {
      ways.reverse()
    }
    return ways + ["run `kubewright restore BACKUP` with your newest backup"]
  }
}
