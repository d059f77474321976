// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Testing
import Values

struct SystemdVersionTests {
  @Test(
    arguments: [
      (.generic, "systemd", 219, nil), (.generic, "systemd", 218, 219),
      (.generic, "systemd", 197, 219), (.eos, "systemd", 252, nil), (.eos, "systemd", 201, nil),
      (.eos, "systemd", 197, nil), (.eos, "systemd", 196, 197), (.eos, "init", 0, 197),
    ] as [(Profile, String, Int, Int?)]
  )
  func onlySwitchesMayHaveAnOldSystemd(profile: Profile, name: String, found: Int, needed: Int?) {
    let address = IPAddress(raw: 0x0A00_0001)
    var host = HostSpec(name: "a", ssh: nil, nodeIP: address, roles: [.etcd, .controlPlane])
    host.profile = profile
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [host]
    )
    var facts = HostFacts(hostname: "a", addresses: [address], machineID: "m1")
    facts.initSystem = name
    facts.systemdVersion = found
    let fault = Preflight.faults(cluster: cluster, facts: ["a": facts])
      .first { $0.what.contains("systemd") }
    #expect(fault?.what == needed.map { "needs systemd \($0) or newer as PID 1" })
    let remedy: String = fault.map { "\($0)" } ?? ""
    #expect(remedy.contains("EOS 4.21") == (needed == 197), "\(remedy)")
  }
}
