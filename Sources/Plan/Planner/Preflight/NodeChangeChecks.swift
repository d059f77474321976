// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// Rejects changes after which a node would lose track of its containers.
struct NodeChangeChecks {
  let host: HostState
  let previous: ImmutableHostSettings
  let wanted: ImmutableHostSettings
  let cluster: ClusterSpec

  var faults: [Failure] {
    guard previous.engine != nil, previous.engine == wanted.engine else { return [] }
    return [profile, crio].compactMap(\.self)
  }

  private func needsReset(_ what: String, why: String) -> Failure {
    Failure(
      .preflight,
      host: host.host,
      "\(what) while it is a node",
      why: why,
      remedy: "restore the previous value, or run `kubewright reset --host \(host.host)` first"
        + cluster.caution(beforeResetOf: host.host)
    )
  }

  /// The error for a changed profile; an etcd member is already rejected because of its data.
  private var profile: Failure? {
    guard previous.etcdDirectory == nil, let old = previous.kubeletConfig,
      let new = wanted.kubeletConfig,
      old != new
    else { return nil }
    return needsReset("its profile cannot change", why: "the files of its services would move")
  }

  private var crio: Failure? {
    guard wanted.engine == .crio, let spec = cluster.hosts.first(where: { $0.name == host.host })
    else { return nil }
    let settings: CRIOSpec = spec.runtime.crio ?? CRIOSpec()
    if let old = previous.storageDriver, old != settings.storageDriver.rawValue {
      return needsReset(
        "runtime.crio.storageDriver cannot change",
        why: "CRI-O would lose track of the containers in \(TerminalText.escape(old)), and they "
          + "would keep running"
      )
    }
    let package = ResourceID(kind: Package.kind, name: CRIO.packageName)
    guard settings.source == .host,
      host.changes.contains(where: { $0.id == package && $0.action == .remove })
    else { return nil }
    return needsReset(
      "runtime.crio.source cannot become host",
      why: "Kubewright has installed its CRI-O, and would remove it"
    )
  }
}
