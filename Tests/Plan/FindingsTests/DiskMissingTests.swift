// SPDX-License-Identifier: Apache-2.0

import Facts
import Testing

@testable import Findings

struct DiskMissingTests {
  private var mounted: HostFacts {
    var (facts, disks) = (HostFacts(hostname: "b"), DataDisks())
    disks.mounts = [DataDisks.Mount("/var/lib/kubelet", device: "/dev/sdb")]
    facts.disks = disks
    return facts
  }

  @Test func aLostDiskExplainsTheRestOfItsHost() {
    var patient = Patient()
    (patient["b"].recordedFacts, patient["b"].facts) = (mounted, mounted)
    #expect(patient.findings.isEmpty)
    patient["b"].facts?.disks = nil
    patient.say("b", "unit kubelet.service failed unknown\ngone /var/lib/kubelet/config.yaml")
    patient["b"].node?.isReady = false
    #expect(patient.findings.map(\.title) == ["b: /var/lib/kubelet is not mounted"])
    #expect(patient.findings.first?.remedies.first?.contains("mount /dev/sdb") == true)
    #expect(patient.findings.first?.remedies.last?.contains(DataDisks.acceptance) == true)
  }

  @Test(arguments: [("kubelet.service", ["disk-missing"]), ("containerd.service", [])])
  func aLateMountBreaksOnlyTheServiceThatUsesIt(unit: String, rules: [String]) {
    var patient = Patient()
    patient["b"].facts = mounted
    patient["b"].facts?.disks?.lateMounts = [unit: ["/var/lib/kubelet"]]
    #expect(patient.findings.map(\.rule) == rules)
  }
}
