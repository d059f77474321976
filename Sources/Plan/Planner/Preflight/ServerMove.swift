// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

extension Survey {
  /// Warns if all API servers that workers know stop before the workers learn of the new ones.
  var serverMoveWarnings: [String] {
    func action(of service: String, on host: HostState) -> Change.Action? {
      HostPlan(host: host.host, changes: host.changes).action(of: service)
    }
    let former: [HostState] = hosts.filter { action(of: APIServer.name, on: $0) == .remove }
    let address: String = cluster.apiAddress.host
    guard !former.isEmpty,
      !hosts.contains(where: { $0.mayRunAPIServer && apiServers.contains($0.host) }),
      cluster.hosts.contains(where: { $0.nodeIP.description == address }),
      // A haproxy that stays learns of the new servers in time.
      former.count == 1 || !cluster.balancesLocally,
      hosts.contains(where: { action(of: Kubelet.name, on: $0) == .restart })
    else { return [] }
    return [
      "workers lose the API until this run reaches them, and after about a minute services lose "
        + "their pods there; to avoid that, let \(ShortList.of(former.map(\.host))) keep the role "
        + "control-plane for one more `kubewright up`"
    ]
  }
}
