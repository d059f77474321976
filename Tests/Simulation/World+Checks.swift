// SPDX-License-Identifier: Apache-2.0

import Resources
import Values

/// What the world checks after each change of a host.
extension World {
  func check(after what: String) {
    checkUnits(after: what)
    checkNodes(after: what)
    write()
    writeSecret(after: what)
    checkTokens(after: what)
  }

  private func checkUnits(after what: String) {
    for host in hosts.values.sorted(by: { $0.name < $1.name })
    where !interrupted.contains(host.name) {
      for service in ["kube-apiserver", "kubelet"] {
        guard let unit = host.unit(service), let binary = version(of: service, on: host),
          unit.version != binary.description
        else { continue }
        violate(.unitsMatchBinaries, "\(service) \(binary) after \(what)")
      }
    }
  }

  private func checkNodes(after what: String) {
    let broken = readyBefore.filter { name in hosts[name].map { $0.isUp && !isReady($0) } == true }
      .filter { hosts[$0]?.disk.resources.keys.contains { $0.name == "kubelet.service" } == true }
    if broken.count > 1 { violate(.oneNodeFails, "\(broken.sorted()) after \(what)") }
  }
}
