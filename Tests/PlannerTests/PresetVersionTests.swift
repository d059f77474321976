// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Testing
import Values

@testable import Planner

struct PresetVersionTests {
  @Test(arguments: [("[]", 1), ("[{name: cilium, version: 1.20.1}]", 0)])
  func aMemberWithoutBTFNeedsAChosenCilium(charts: String, faults: Int) throws {
    let text: String = """
      {apiVersion: kubewright/v1alpha1, kind: Cluster, metadata: {name: a}, spec: {
        kubernetes: {version: v1.36.0}, network: {cni: {type: cilium}}, charts: \(charts),
        hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]}}
      """
    var survey = Survey(try #require(SpecReader.read(text: text, file: "c").spec))
    var facts = HostFacts(hostname: "a", manifestCluster: "a")
    facts.system = SystemSettings()
    facts.system?.lacksBTF = true
    survey.facts["a"] = facts
    #expect(PresetConflicts.versionFaults(survey).count == faults)
  }
}
