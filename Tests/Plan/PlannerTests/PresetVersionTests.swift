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
    var observedState = ObservedState(try #require(SpecReader.read(text: text, file: "c").spec))
    var facts = HostFacts(hostname: "a", manifestCluster: "a")
    facts.system = SystemSettings()
    facts.system?.lacksBTF = true
    observedState.facts["a"] = facts
    #expect(PresetConflicts.versionFaults(observedState).count == faults)
  }

  @Test(arguments: [("{}", true, true), ("{}", false, false), ("{version: 3.6.15}", true, false)])
  func onlyTheDefaultEtcdWaitsForADeadHost(etcd: String, isDown: Bool, waits: Bool) throws {
    let text: String = """
      {apiVersion: kubewright/v1alpha1, kind: Cluster, metadata: {name: a}, spec: {
        kubernetes: {version: v1.36.0}, etcd: \(etcd), hosts: [
          {name: a, ssh: {address: a}, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]},
          {name: b, ssh: {address: b}, nodeIP: 192.0.2.2, roles: [etcd]},
          {name: c, ssh: {address: c}, nodeIP: 192.0.2.3, roles: [etcd]}]}}
      """
    var observedState = ObservedState(try #require(SpecReader.read(text: text, file: "c").spec))
    let previous = KubernetesVersion(3, 6, 14)
    observedState.running = RunningCluster(etcd: ["a": previous, "b": previous])
    if isDown { observedState.skipped["c"] = Failure(.unreachable, "no answer") }
    observedState = Planner.postponingDefaultEtcd(observedState)
    #expect((observedState.route[0].etcd.version == previous) == waits)
  }
}
