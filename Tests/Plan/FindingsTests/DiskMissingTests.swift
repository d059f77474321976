// SPDX-License-Identifier: Apache-2.0

import Facts
import Testing

@testable import Findings

struct DiskMissingTests {
  private var mounted: HostFacts {
    var facts = HostFacts(hostname: "b")
    var disks = DataDisks()
    disks.mounts = [DataDisks.Mount("/var/lib/kubelet", device: "/dev/sdb")]
    facts.disks = disks
    return facts
  }

  @Test func aLostDiskExplainsTheRestOfItsHost() {
    var fixture = ClusterFixture()
    fixture["b"].recordedFacts = mounted
    fixture["b"].facts = mounted
    #expect(fixture.findings.isEmpty)
    fixture["b"].facts?.disks = nil
    fixture.say("b", "unit kubelet.service failed unknown\ngone /var/lib/kubelet/config.yaml")
    fixture["b"].node?.isReady = false
    #expect(fixture.findings.map(\.title) == ["b: /var/lib/kubelet is not mounted"])
    #expect(fixture.findings.first?.remedies.first?.contains("mount /dev/sdb") == true)
    #expect(fixture.findings.first?.remedies.last?.contains(DataDisks.acceptance) == true)
  }

  @Test(arguments: [("kubelet.service", ["disk-missing"]), ("containerd.service", [])])
  func aLateMountBreaksOnlyTheServiceThatUsesIt(unit: String, rules: [String]) {
    var fixture = ClusterFixture()
    fixture["b"].facts = mounted
    fixture["b"].facts?.disks?.lateMounts = [unit: ["/var/lib/kubelet"]]
    #expect(fixture.findings.map(\.rule) == rules)
  }
}
