// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// Keeps an etcd member from starting with another cluster's data, including at boot.
///
/// The unit does not depend on these files, so a running member gets them without a restart.
package enum EtcdGuard {
  /// The file that names the host's etcd cluster, the clusters it replaced, and the other members.
  package static let settings = "/etc/etcd/cluster"
  package static let dropIn = "\(UnitFile.directory)/etcd.service.d/80-kubewright.conf"
  private static let script = "/etc/etcd/check-cluster"
  /// The function `data_identity`.
  static let reading = Shell.library(PackageResources.etcd_identity_sh)
  /// The settings of the drop-in; on a host without drop-in support, they go in the unit file.
  static let commands: [(key: String, value: String)] = [
    ("ExecStartPre", "/bin/sh \(script) before"), ("ExecStartPost", "-/bin/sh \(script) after"),
  ]

  static func resources(_ context: HostContext) -> [Resource] {
    let members = context.cluster.hosts(with: .etcd)
    let identity =
      context.etcdIdentity
      ?? EtcdIdentity(
        id: EtcdIdentity.id(of: members.map(Etcd.peerURL), token: context.cluster.name)
      )
    let peers = members.filter { $0.name != context.host.name }
    let lines =
      (identity.id.map { ["id \($0)\n"] } ?? []) + identity.replaced.map { "replaces \($0)\n" }
      + peers.map { "peer https://\($0.nodeIP.host):2379\n" }
    let files = [
      File(
        path: settings,
        text: lines.joined(),
        mode: 0o600,
        owner: "etcd",
        group: "etcd",
        reason: "The etcd cluster that this host belongs to, and its other members."
      ),
      File(
        path: script,
        text: "\(reading)\n\(Shell.library(PackageResources.etcd_guard_sh))\n",
        mode: 0o600,
        owner: "etcd",
        group: "etcd",
        reason: "Compares the cluster ID in etcd's data with \(settings)."
      ),
    ]
    let hooks = File(
      path: dropIn,
      text: "[Service]\n" + commands.map { "\($0.key)=\($0.value)\n" }.joined(),
      mode: 0o600,
      reason: "Keeps etcd from starting with the data of another cluster."
    )
    return (files + (OldSystemd.lacksDropIns(context) ? [] : [hooks])).map(Resource.file)
  }
}
