// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// The role `control-plane` moves between workers.
struct ServerMoveTests {
  @Test(arguments: [
    ("a", "b", true), ("a", "bcd", true), ("ab", "c", true), ("a", "ab", false),
    ("ab", "b", false), ("ab", "cd", false), ("", "a", false),
  ])
  func warnsIfWorkersLoseTheAPI(before: String, after: String, warns: Bool) {
    let hosts: [HostSpec] = "abcd".enumerated().map { index, name in
      let roles: Set<Role> = after.contains(name) ? [.controlPlane, .worker] : [.worker]
      let address = IPAddress(raw: UInt32(index + 1))
      return HostSpec(name: String(name), ssh: nil, nodeIP: address, roles: roles)
    }
    var survey = Survey(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
        controlPlane: ControlPlaneSpec(),
        hosts: hosts
      )
    )
    let server = ResourceID(kind: Unit.kind, name: "kube-apiserver.service")
    survey.hosts = "abcd".map { name -> HostState in
      let restart = Change(id: Planner.kubeletUnit, action: .restart, summary: "", reason: "")
      var host = HostState(host: String(name), desired: [], observed: [:], changes: [restart])
      guard before.contains(name) else { return host }
      // Only desired resources are observed.
      if after.contains(name) {
        host.observed[server] = Observation(exists: true, attributes: ["active": "active"])
      } else {
        host.changes.append(Change(id: server, action: .remove, summary: "", reason: ""))
      }
      return host
    }
    #expect(survey.serverMoveWarnings.isEmpty != warns)
  }
}
