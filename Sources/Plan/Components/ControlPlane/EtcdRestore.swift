// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
package import Spec
package import Values

/// The scripts of one restore.
///
/// They run under a `HostGuard`, which sets `$state`.
package struct EtcdRestore: Sendable, Equatable {
  /// The task of a script; the shell function `restore_NAME` explains each.
  package enum Work: String, Sendable {
    case report, begin
    case validate = "prove"
    case room, discard, keep, stop, close, refresh, `switch`, undo, resume
  }

  /// The file that holds the path of the previous data directory until the restore ends.
  package static let aside: String = "\(Layout.etcdData)/aside"

  /// The directory in which a member's host builds the restored data.
  package static let beside: String = "\(Layout.etcdData)/restore-by-kubewright"

  /// The places that `begin` offers for an upload.
  package static func uploads(for id: String) -> [String] {
    workDirectories.map { "\($0)/\(id)/source.db" }
  }

  /// The exit code of `validate` if the data is not there: EX_NOINPUT in sysexits(3).
  package static let missingExitCode: Int32 = 66

  /// A script that cleans up each host after a restore, so that the next restore starts afresh.
  package static let end: String =
    "rm -rf \(Shell.command([aside] + workDirectories)) \(HostScript.stateDirectory)/tmp/undo-*\n"

  private static let workDirectories: [String] = [
    beside, "\(HostScript.stateDirectory)/tmp/restore",
  ]

  private var settings: [String: String]

  /// The previous data moves to `replaced-STAMP`, and the new etcd cluster has `id`.
  package init(stamp: String, id: String) {
    let balancer = String(LocalLoadBalancer.unit.dropLast(".service".count))
    settings = ["stamp": stamp, "id": id, "balancer": balancer]
  }

  /// Returns the scripts for the first member, whose cache has the binaries `cached`, by name.
  package func seeding(
    _ host: HostSpec,
    of cluster: ClusterSpec,
    token: String,
    architecture: Architecture,
    cached: [String: Digest]
  ) -> Self {
    func file(_ name: String) -> String { cached[name].map(HostScript.cachePath) ?? "" }
    let tool: String = EtcdSnapshots.restoringTool(of: cluster)
    let unsupported: String? = Catalog.standard.etcdUnsupportedArchitecture(
      architecture,
      at: Etcd.version(for: cluster)
    )
    let quota: Int = Etcd.sizeLimit(of: cluster, on: architecture)
    let own: [String: String] = [
      "name": host.name, "url": Etcd.peerURL(of: host), "token": token, "etcd": file("etcd"),
      "etcdctl": file("etcdctl"), "tool": tool, "tool_file": file(tool),
      "architecture": unsupported ?? "", "quota": String(quota == .max ? -1 : quota),
    ]
    var scripts = self
    scripts.settings.merge(own) { $1 }
    return scripts
  }

  /// Returns the script for `work`: a line of variables, the shell functions, and the call.
  package func script(_ work: Work, _ arguments: [String] = []) -> String {
    let variables: [String] = settings.map { "\($0.key)=\(Shell.quote($0.value))" }.sorted()
    let call: String = Shell.command(["restore_\(work.rawValue)"] + arguments)
    return "\(variables.joined(separator: " "))\n\(Self.functions)\n\(call)\n"
  }

  private static let functions: String = [
    PackageResources.etcd_identity_sh, PackageResources.etcd_restore_sh,
    PackageResources.restore_proof_sh, PackageResources.restore_switch_sh,
  ].map(Shell.library).joined(separator: "\n")
}
