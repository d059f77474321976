// SPDX-License-Identifier: Apache-2.0

import Facts
import Testing
import Values

@testable import Engine
@testable import Spec

/// Kubelets that were adopted, or whose machines were replaced.
struct PreviousKubeletTests {
  private static let edits: [(String, ComponentSettings, Bool)] = [
    ("static", ComponentSettings(), false),
    ("static", ComponentSettings(config: ["containerLogMaxFiles": 3]), false),
    ("static", ComponentSettings(config: ["kubeReserved": ["cpu": "2"]]), true),
    ("static", ComponentSettings(flags: ["reserved-cpus": ["0"]]), true),
    ("none", ComponentSettings(config: ["kubeReserved": ["cpu": "2"]]), false),
    ("none", ComponentSettings(config: ["cgroupRoot": "/pods"]), true),
    ("none", ComponentSettings(config: ["topologyManagerPolicy": "restricted"]), true),
  ]

  @Test(arguments: edits)
  func anEditCountsUntilTheTakeover(policy: String, edit: ComponentSettings, counts: Bool) {
    var host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
    host.kubelet.config = ["cpuManagerPolicy": .string(policy), "kubeReserved": ["cpu": "1"]]
    var record = StateRecord()
    record.adopt(kubeletsOf: [host])
    host.kubelet.config = host.kubelet.config.merging(edit.config)
    host.kubelet.flags = edit.flags
    record.forgetAdoptedKubelets(except: ["a"])
    #expect(record.editedKubelets(among: [host]) == (counts ? ["a"] : []))
    record.forgetAdoptedKubelets(except: [])
    #expect(record == StateRecord())
    #expect(record.editedKubelets(among: [host]).isEmpty)
  }

  @Test(arguments: [
    ("m", "b", "True", true), ("m", "b", "Unknown", false), ("m", "other", "True", false),
    ("other", "b", "True", false),
  ])
  func aNodeNamesItsMachine(machine: String, boot: String, ready: String, serves: Bool) {
    var facts = HostFacts(hostname: "a", machineID: "m")
    facts.bootID = "b"
    let status: JSONValue = [
      "nodeInfo": ["machineID": .string(machine), "bootID": .string(boot)],
      "conditions": [["type": "Ready", "status": .string(ready)]],
    ]
    #expect(ReplacedMachineCheck.serves(facts, ["status": status]) == serves)
  }
}
